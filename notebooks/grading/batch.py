"""The program behind lightcone lab grade: grades a folder of hand-ins in parallel, and resumes where it was interrupted."""

import argparse
import collections
import concurrent.futures
import contextlib
import dataclasses
import fcntl
import hashlib
import json
import os
import pathlib
import signal
import sys
import threading
from collections.abc import Iterator
from typing import NoReturn

import lightcone

from . import checker, course, handin, outputs, roster, simulator
from .checker import printable
from .outputs import Result
from .session import Limits

USAGE, INTERRUPTED = 2, 4  # the exit codes of the lightcone command


class Invalid(Exception):
    """The batch cannot be graded as it was given."""


class Batch:
    """Grades the students of one lab, and saves each result as soon as it is known."""

    def __init__(self, out: pathlib.Path, lab: int, grader: checker.Checker) -> None:
        self.out, self.lab, self.grader = out, lab, grader
        patterns = ("labs.py", "lightcone.py", "*.ipynb", "checks/*.py", "grading/*.py", "scenarios/*")
        files = [file for pattern in patterns for file in sorted(course.NOTEBOOKS.glob(pattern))]
        self.settings = _digest(repr((lab, grader.seeds, grader.limits)), [pathlib.Path(lightcone.command()), *files])

    def result(self, student: roster.Student, files: list[pathlib.Path]) -> tuple[Result, bool]:
        """Return a student's result, and whether it was saved by an earlier run with the same inputs."""
        saved = self.out / "results" / f"{student.slug()}.json"
        inputs = _digest(repr((self.settings, student, [file.name for file in files])), _notebooks(files))
        result, resumed = _load(saved), True
        if result.get("inputs") != inputs:
            result, resumed = self._grade(student, files), False
            outputs.write(saved, json.dumps({"inputs": inputs} | result, indent=1) + "\n")
        outputs.write(self.out / result["feedback"], outputs.feedback(result))
        return result, resumed

    def _grade(self, student: roster.Student, files: list[pathlib.Path]) -> Result:
        result: Result = {
            "student": dataclasses.asdict(student) | {"name": printable(student.name), "id": printable(student.id)}, "lab": self.lab,
            "notebook": "", "feedback": f"feedback/{student.slug()}.html", "notes": [], "written": [],
            **checker.score(self.lab, [], student.id)}
        notebooks, notes = _notebooks(files), []
        if not notebooks:
            result["points"] = None
            notes.append(handin.GO if any(map(handin.is_go, files)) else "there is no .ipynb file; if it is in an archive, unpack it")
        else:
            file = notebooks[0] if len(notebooks) == 1 else min(notebooks, key=self._rank)
            result["notebook"] = printable(file.name)
            if len(notebooks) > 1:
                notes.append(f"there are {len(notebooks)} notebooks, and {file.name} was graded")
            try:
                work = handin.read(file)
                if work.lab not in (self.lab, None):
                    notes.append(f"the notebook is for lab {work.lab}, and was graded as lab {self.lab}")
                result["written"] = handin.written(work, self.lab)
                result |= checker.score(self.lab, self.grader.reports(work, self.lab, student.id), student.id)
            except handin.Unreadable as problem:
                notes.append(str(problem))
            except OSError:  # such as a full disk, which must not cost a student points
                raise
            except Exception as problem:
                result |= {"points": None, "inputs": ""}  # try again next time
                notes.append(f"the grader failed on this hand-in: {type(problem).__name__}: {problem}")
        return result | {"notes": list(map(printable, notes))}

    def _rank(self, file: pathlib.Path) -> tuple[bool, bool]:
        """Prefer a notebook of this lab, and then one with answers in it."""
        try:
            work = handin.read(file)
        except handin.Unreadable:
            return True, True
        given = course.sources(self.lab, "code")
        return work.lab != self.lab, all(cell.source in given for cell in work.cells if cell.kind == "code")


def _notebooks(files: list[pathlib.Path]) -> list[pathlib.Path]:
    return [file for file in files if ".ipynb" in map(str.lower, file.suffixes[-2:]) and file.suffix.lower() != ".zip"]


def _digest(text: str, files: list[pathlib.Path]) -> str:
    digest = hashlib.sha256(ascii(text).encode())
    for file in files:
        with contextlib.suppress(OSError), file.open("rb") as data:
            digest.update(hashlib.sha256(data.read(handin.FILE_BYTES + 1)).digest())
    return digest.hexdigest()


def _load(path: pathlib.Path) -> Result:
    try:
        return dict(json.loads(path.read_bytes()))
    except (OSError, ValueError, TypeError):
        return {}


def _common_lab(students: dict[roster.Student, list[pathlib.Path]]) -> int:
    """Return the lab that most students handed in."""
    votes: collections.Counter[int] = collections.Counter()
    problem = ""
    for files in students.values():
        claimed = set()
        for file in _notebooks(files):
            try:
                claimed.add(handin.read(file).lab)
            except handin.Unreadable as unreadable:
                problem = f" ({printable(file.name)}: {unreadable})"
        votes.update(lab for lab in claimed if lab)
    ranked = votes.most_common(2)
    if not ranked:
        raise Invalid(f"no hand-in says which lab it is{problem}; give the lab's number with --lab")
    if len(ranked) == 2 and ranked[0][1] == ranked[1][1]:
        raise Invalid(f"as many hand-ins are for lab {ranked[0][0]} as for lab {ranked[1][0]}; choose one with --lab")
    return ranked[0][0]


@contextlib.contextmanager
def _claimed(out: pathlib.Path, slugs: set[str]) -> Iterator[None]:
    """Create the output folder for the given students, and keep other graders out of it."""
    if others := sorted(saved.stem for saved in (out / "results").glob("*.json") if saved.stem not in slugs):
        raise Invalid(f"{out} holds the result of {others[0]}, who is not in this batch and would be missing from the gradebook; "
                      f"choose another folder with --out, or delete that student's files in {out}")
    if out.exists() and any(out.iterdir()) and not (out / roster.MARK).exists():
        raise Invalid(f"{out} holds other files; choose a new or empty folder with --out")
    out.mkdir(parents=True, exist_ok=True)
    with (out / roster.MARK).open("w") as mark:
        try:
            fcntl.flock(mark, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Invalid(f"another grader is writing to {out}; wait for it, or choose another folder with --out") from None
        for name in ("results", "feedback"):
            (out / name).mkdir(exist_ok=True)
        for name in outputs.SUMMARIES:  # an interrupted run must not leave an outdated gradebook
            (out / name).unlink(missing_ok=True)
        yield


def grade(options: argparse.Namespace) -> None:
    students = roster.find(options.path)
    files = [file for own in students.values() for file in own]
    if not _notebooks(files):
        why = handin.GO if any(map(handin.is_go, files)) else "found no .ipynb file, want a notebook or an unpacked folder of hand-ins"
        raise Invalid(f"{options.path}: {why}")
    lab = options.lab or _common_lab(students)
    if lab not in course.notebooks():
        raise Invalid(f"--lab is {lab}, want one of {', '.join(map(str, course.notebooks()))}")
    single = f"-{next(iter(students)).slug()}" if len(students) == 1 else ""  # so that it does not replace the class's gradebook
    out = pathlib.Path(options.out or f"out/grades-lab{lab:02d}{single}")
    with _claimed(out, {student.slug() for student in students}), simulator.installed() as scratch:
        seeds = range(options.first, options.last + 1)
        batch = Batch(out, lab, checker.Checker(scratch, seeds, Limits(options.seconds, options.megabytes)))
        results = _in_parallel(batch, students, options.workers)
        for partial in out.glob("**/.*.partial"):  # left by an interrupted run
            partial.unlink()
        names = outputs.summaries(out, results, options.assignment or f"Lab {lab}")
    points = [result["points"] for result in results if result["points"] is not None]
    mean = f", mean {sum(points) / len(points):.1f} of {results[0]['of']} points" if points else ""
    print(f"lab {lab}: graded {len(points)} of {len(results)} hand-ins with seeds {options.first}..{options.last}{mean}")
    for result in results:
        for note in result["notes"]:
            print(f"  {result['student']['name']}: {note}")
    print(f"files in {out}: {' '.join(names)} feedback/ results/")


def _in_parallel(batch: Batch, students: dict[roster.Student, list[pathlib.Path]], workers: int) -> list[Result]:
    pool = concurrent.futures.ThreadPoolExecutor(workers)
    futures = [pool.submit(batch.result, *entry) for entry in students.items()]
    try:
        for done, future in enumerate(concurrent.futures.as_completed(futures), 1):
            result, resumed = future.result()
            earlier = " (graded earlier)" if resumed else ""
            print(f"[{done}/{len(futures)}] {result['student']['name']}: {outputs.headline(result)}{earlier}", file=sys.stderr, flush=True)
    except OSError as problem:
        _abort(USAGE, f"lightcone: {problem}; fix this and run the same command again to resume")
    pool.shutdown()
    return [future.result()[0] for future in futures]


def _abort(code: int, message: str) -> NoReturn:
    """Exit at once, so that no worker saves a result that the interruption spoiled. The children's lifelines close."""
    with contextlib.suppress(OSError):
        os.write(2, f"{message}\n".encode(errors="replace"))
    os._exit(code)


def _interrupt(*_: object) -> None:
    _abort(INTERRUPTED, "interrupted; run the same command again to resume")


def _follow_parent() -> None:
    os.read(0, 1)
    _interrupt()


def main() -> int:
    """Grade with the options that the lightcone command passes as one JSON argument. Stop when standard input closes."""
    options = argparse.Namespace(**json.loads(sys.argv[1]))
    options.path = pathlib.Path(options.path)
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, _interrupt)
    lightcone._results.cleanup()  # unused here, and an interruption would leave it behind
    threading.Thread(target=_follow_parent, daemon=True).start()
    try:
        grade(options)
    except (Invalid, roster.Ambiguous, OSError, lightcone.Refused) as problem:
        print(f"lightcone: {problem}", file=sys.stderr)
        return USAGE
    return 0
