"""The program that lightcone lab pack and lab grade run for the labs in an instructor's folder. docs/howto/write-a-lab.md explains them."""

import importlib
import json
import pathlib
import sys

import lightcone

from . import batch, golab, simulator
from .course import NOTEBOOKS
from .gotrial import GoTrial
from .mistakes import Mistakes
from .notebooktrial import NotebookTrial

Trial = NotebookTrial | GoTrial


def _trial(name: str, folder: str, moved: dict[str, str]) -> Trial:
    mistakes = Mistakes(folder, moved)
    return NotebookTrial(int(name), mistakes) if name.isdigit() else GoTrial(name, mistakes)


def _prepare(trials: list[Trial], out: pathlib.Path) -> None:
    """Write the files that must change into out, for the command, and into the grader's own copy."""
    for trial in trials:
        for name, text in trial.prepare().items():
            for file in (out / name, NOTEBOOKS / name):
                file.parent.mkdir(exist_ok=True)
                file.write_text(text, encoding="utf-8")
    importlib.invalidate_caches()  # a module of solutions may be new


def _verify(trials: list[Trial], scratch: pathlib.Path) -> None:
    for trial in trials:
        print(f"verifying lab {trial.lab}", file=sys.stderr, flush=True)
        tried = trial.verify(scratch)
        if not trial.mistakes.found:
            print(f"Verified lab {trial.lab}: {tried}", flush=True)


def main() -> int:
    """Take the options as JSON, and a folder for the changed files. Print every mistake, and return the exit code."""
    options = json.loads(sys.argv[1])
    batch.stop_with_parent("interrupted; nothing was written")
    trials = [_trial(**lab) for lab in options["labs"]]
    try:
        with simulator.installed() as scratch:
            _prepare(trials, pathlib.Path(sys.argv[2]))
            if options["verify"] and not any(trial.mistakes.found for trial in trials):  # the grader reads every lab's notebook
                _verify(trials, scratch)
    except (golab.Unavailable, OSError, lightcone.Refused) as problem:
        print(f"lightcone: {problem}", file=sys.stderr)
        return batch.USAGE
    found = [mistake for trial in trials for mistake in trial.mistakes.found]
    for mistake in found:
        print(mistake, file=sys.stderr)
    return batch.USAGE if found else 0
