"""Grades a lab of plain Go code with goroutines, such as the threads lab. Its tests run under lightcone test with the race detector."""

import pathlib
import re
import shutil
import sys
from collections.abc import Sequence

import lightcone

from . import golab, machine, simulator
from .session import OUTPUT_BYTES, Limits

NO_RACE = re.compile(rb"(?m)^\s*//go:norace")
LOST = "the process ended without a result"  # something outside lightcone test killed a run
ERROR = 2  # the exit code of lightcone test if the tests do not build, or the command itself fails


class ThreadsLab(golab.GoLab):
    FEWEST_RUNS = 100  # as in the lab's README
    REACHED = "the test runs with every scheduler and with the race detector"

    def __init__(self, folder: pathlib.Path, scratch: pathlib.Path, seeds: Sequence[int], limits: Limits) -> None:
        if sys.platform != "linux":
            raise golab.Unavailable(f"the {folder.name} lab needs Linux; grade it in a container, as docs/howto/run-a-course.md explains")
        if not shutil.which("gcc"):
            raise golab.Unavailable(f"gcc is not on the PATH; install it to grade the {folder.name} lab, which uses the race detector")
        super().__init__(folder, scratch, seeds, limits)

    def _forbidden(self, work: pathlib.Path) -> str:
        if NO_RACE.search((work / f"{self.lab}.go").read_bytes()):
            return "it has a //go:norace directive, which hides data races from the race detector; remove that line"
        return super()._forbidden(work)

    def _build(self, work: pathlib.Path) -> str:
        code, output = self._run(work, _command("^$"), golab.BUILD_SECONDS, tool=True)
        return "" if code == lightcone.UNDECIDED else _report(output)  # undecided, since no test has run

    def _test(self, work: pathlib.Path, stage: golab.Stage, seconds: float) -> tuple[int, str]:
        # Plain go test would run the student's code outside the simulation, and adds nothing to a grade.
        options = ["--runs", str(self.runs), "--failfast", "--plain=false", "--workers", "1", "--out", str(work / "tmp")]
        # The command must have the time to stop a goroutine that spins, since only then does it say what happened.
        seconds = max(seconds, golab.BUILD_SECONDS)
        done = simulator.limited("", _command(f"^{stage.test}$") + options, seconds, OUTPUT_BYTES,
                                 cwd=work, env=self._environment(work, tool=True))
        if done.exceeded:
            return -1, done.exceeded
        if done.code:
            machine.check_disk(self.scratch, done.output)
        if done.code == ERROR or done.code == lightcone.UNDECIDED and LOST in done.output:
            raise machine.Fault(f"lightcone test failed: {_report(done.output)[-golab.SHOWN:]}")
        return done.code, _report(done.output).replace(f"{work}/", "")

    def _environment(self, work: pathlib.Path, tool: bool) -> dict[str, str]:
        return super()._environment(work, tool) | {"CGO_ENABLED": "1"}


def grader(folder: pathlib.Path, scratch: pathlib.Path, seeds: Sequence[int], limits: Limits) -> golab.GoLab:
    """Return the grader of a Go lab. A module that does not use lightcone's packages gets its schedules from lightcone test."""
    uses_lightcone = "=> ../.." in (folder / "go.mod").read_text(encoding="utf-8")
    return (golab.GoLab if uses_lightcone else ThreadsLab)(folder, scratch, seeds, limits)


def _command(tests: str) -> list[str]:
    return [lightcone.command(), "test", "--race", "--run", tests]


def _report(output: str) -> str:
    """Return the output of lightcone test without the lines about its progress, which come before the totals."""
    totals = re.search(r"(?m)^(\d+ tests?, |No test has run)", output)
    return output[totals.start():] if totals else output
