"""Grades the hand-ins of a Go lab: compiles the student's file in a clean copy of the lab, and runs each stage in its own process.

A stage's result is the exit status of that process, not what it prints. The student's code shares the process with the checks, so it
may import only packages with which it can neither end the process successfully nor reach the checks.
"""

import base64
import dataclasses
import os
import pathlib
import re
import shutil
import tempfile
from collections.abc import Sequence

import labs

from . import machine, simulator
from .checker import BUDGET, printable
from .identity import Identity
from .outputs import Result
from .session import OUTPUT_BYTES, Limits

STAGE = re.compile(r"(?m)^// (Test\w+) is worth (\d+) points?: (.*?)\.?\r?$")
STANDARD_IMPORTS = {"bytes", "cmp", "container/heap", "container/list", "encoding/binary", "encoding/json", "errors", "fmt", "iter", "log",
                    "maps", "math", "math/bits", "math/rand", "math/rand/v2", "slices", "sort", "strconv", "strings", "sync", "sync/atomic",
                    "time"}
FILE_BYTES = 1 << 20
BUILD_SECONDS = 120  # of CPU time, for each process of the compiler
SHOWN = 3000  # characters of a failure's output
# The names of temporary files, and the table of points.
LEFT_OUT = re.compile(r"\s*(diagram: |log: |run once: |confirm a fix: |to confirm a fix, |Test\w+ +\d+/|Total: |FAIL$|$)")
CRASHED = re.compile(r"(?m): signal: \w.*|^fatal error: .*|fork/exec .*")  # the go command's words for a tool that did not finish


class Unavailable(Exception):
    """The lab cannot be built on this machine."""


class Broken(Unavailable):
    """The lab itself has a mistake."""


@dataclasses.dataclass
class Stage:
    test: str
    points: int
    goal: str


def candidates(files: list[pathlib.Path]) -> list[pathlib.Path]:
    return [file for file in files if file.suffix == ".go" and not file.name.endswith("_test.go")]


def package(file: pathlib.Path) -> str:
    """Return the name in a Go file's package clause."""
    try:
        with file.open("rb") as source:
            found = re.search(rb"(?m)^(?:\xef\xbb\xbf)?package (\w+)", source.read(FILE_BYTES))
    except OSError:
        return ""
    return found[1].decode() if found else ""


class GoLab:
    """One Go lab whose tests run under go test. folder holds its module, as students get it."""

    FEWEST_RUNS = len(labs.PUBLIC)
    REACHED = "the stage's faults and coverage goals are reached"  # what a pass shows besides the absence of failures

    def __init__(self, folder: pathlib.Path, scratch: pathlib.Path, seeds: Sequence[int], limits: Limits) -> None:
        if not shutil.which("go"):
            raise Unavailable("go is not on the PATH; install Go 1.26 or later to grade a Go lab")
        self.lab, self.folder, self.scratch, self.limits = folder.name, folder, scratch, limits
        self.runs = max(len(seeds), self.FEWEST_RUNS)
        with tempfile.TemporaryDirectory(dir=scratch) as directory:  # the unsolved lab has the stages, and fills the build cache
            work = self._copy(pathlib.Path(directory), (folder / f"{self.lab}.go").read_bytes())
            if problem := self._build(work):
                raise Broken(f"the unsolved {self.lab} lab does not build; correct these errors:\n{problem[-SHOWN:]}")
            self.stages = self._stages(work)
            imported, problem = self._imported(work)
            if problem:
                raise Unavailable(f"the imports of the unsolved {self.lab} lab cannot be listed: {problem}")
            self.imports = STANDARD_IMPORTS | imported  # what a hand-in may import

    def _stages(self, work: pathlib.Path) -> list[Stage]:
        """Return the stages in the comments of the tests, or else in the table of points that the unsolved lab prints."""
        rows = [row for file in sorted(work.glob("*_test.go")) for row in STAGE.findall(file.read_text(encoding="utf-8"))]
        output = ""
        if not rows and (work / "lab.test").exists():
            _, output = self._run(work, ["./lab.test"], BUILD_SECONDS, runs=1)
            rows = re.findall(r"(?m)^(Test\w+) +0/(\d+)  .*?\w  +(.*)$", output)
        if not rows:
            raise Broken(f"the {self.lab} lab declares no points; write a comment above each test: "
                         f"// TestName is worth 20 points: its goal.\n{output[-SHOWN:]}".strip())
        return [Stage(test, int(points), goal) for test, points, goal in rows]

    def claim(self, files: list[pathlib.Path]) -> str:
        return ""

    def grade(self, files: list[pathlib.Path], identity: Identity) -> Result:
        """Return the points, the reports and the notes for one student's files."""
        sources = [file for file in candidates(files) if package(file) == self.lab] or candidates(files)
        if not sources:
            return self._result("", [], [f"there is no {self.lab}.go; if it is in an archive, unpack it"]) | {"points": None}
        file = min(sources, key=lambda source: source.name != f"{self.lab}.go")
        notes = [f"there are {len(sources)} Go files, and only {file.name} was graded"] if len(sources) > 1 else []
        if file.stat().st_size > FILE_BYTES:
            return self._result(file.name, [], [f"the file is larger than {FILE_BYTES >> 20} MB"])
        refusal, reports = self.attempt(file.read_bytes(), self.stages)
        return self._result(file.name, reports, [*notes, refusal] if refusal else notes)

    def attempt(self, source: bytes, stages: list[Stage]) -> tuple[str, list[labs.Report]]:
        """Return why a file cannot be tested, or else its report for each of the stages."""
        with tempfile.TemporaryDirectory(dir=self.scratch) as directory:
            work = self._copy(pathlib.Path(directory), source)
            if problem := self._prepare(work):
                self._check_tools()
                return problem[:SHOWN], []
            return "", [self._check(work, self.stages.index(stage) + 1, stage) for stage in stages]

    def _result(self, name: str, reports: list[labs.Report], notes: list[str]) -> Result:
        reports = reports or [labs.Report(n, stage.goal) for n, stage in enumerate(self.stages, 1)]
        exercises = [r.feedback() | {"points": s.points if r.passed else 0, "of": s.points} for r, s in zip(reports, self.stages)]
        return {"notebook": name, "written": [], "notes": notes, "exercises": exercises,
                "points": sum(e["points"] for e in exercises), "of": sum(stage.points for stage in self.stages)}

    def _copy(self, directory: pathlib.Path, source: bytes) -> pathlib.Path:
        work = directory / self.lab
        shutil.copytree(self.folder, work)
        (work / "tmp").mkdir()
        (work / f"{self.lab}.go").write_bytes(source)
        module = (work / "go.mod").read_text(encoding="utf-8")
        absolute = re.sub(r"=> (\.\S*)", lambda path: f'=> "{(self.folder / path[1]).resolve()}"', module)
        (work / "go.mod").write_text(absolute, encoding="utf-8")
        return work

    def _check_tools(self) -> None:
        """Raise a Fault unless the unsolved lab still builds. If it does not, a failed build says nothing about a hand-in."""
        with tempfile.TemporaryDirectory(dir=self.scratch) as directory:
            work = self._copy(pathlib.Path(directory), (self.folder / f"{self.lab}.go").read_bytes())
            if problem := self._prepare(work):
                raise machine.Fault(f"the unsolved lab no longer builds: {problem[:SHOWN]}")

    def _prepare(self, work: pathlib.Path) -> str:
        """Check a file against the lab's rules, and compile it. Return a note if it cannot be tested."""
        if reason := self._forbidden(work):
            return f"the file is refused: {reason}"
        if errors := self._build(work):
            return f"the file does not compile in the lab: {errors}"
        return ""

    def _imported(self, work: pathlib.Path) -> tuple[set[str], str]:
        """Return the packages that the lab's package imports, or why they cannot be listed."""
        code, output = self._run(work, ["go", "list", "-e", "-f", '{{join .Imports "\\n"}}', "."], BUILD_SECONDS, tool=True, offline=True)
        if code:
            return set(), output or f"go list ended with exit status {code}"
        return {line for line in output.splitlines() if not line.startswith("go: ")}, ""

    def _forbidden(self, work: pathlib.Path) -> str:
        imported, problem = self._imported(work)
        if problem:
            return f"its imports cannot be listed: {problem}"
        others = sorted(imported - self.imports)
        return f"it imports {', '.join(others)}; a hand-in may import only {', '.join(sorted(self.imports))}" if others else ""

    def _build(self, work: pathlib.Path) -> str:
        """Compile the tests, and return the errors."""
        # With -trimpath, the build cache serves every copy of the lab.
        command = ["go", "test", "-c", "-vet=off", "-trimpath", "-ldflags=-s -w", "-o", "lab.test"]
        code, output = self._run(work, command, BUILD_SECONDS, tool=True)
        return (output or f"the compiler ended with exit status {code}") if code else ""

    def _test(self, work: pathlib.Path, stage: Stage, seconds: float) -> tuple[int, str]:
        """Run a stage, and return what _run does."""
        command = ["./lab.test", f"-test.run=^{stage.test}$"]
        # A number of seeds replaces the test's own budget, which may be larger. So the stage first runs as under plain go test.
        whole_exercise = self.limits.seconds * BUDGET
        code, output = self._run(work, command, whole_exercise)
        if code or self.runs == self.FEWEST_RUNS:
            return code, output
        return self._run(work, command, max(seconds, whole_exercise), runs=self.runs)

    def _check(self, work: pathlib.Path, number: int, stage: Stage) -> labs.Report:
        try:
            code, output = self._test(work, stage, self.limits.seconds * self.runs / len(labs.PUBLIC))
        except OSError as fault:
            return machine.unchecked(number, stage.goal, fault)
        report = labs.Report(number, stage.goal)
        if code < 0:
            output = f"the test exceeded its limit of {output}"
        elif "out of memory" in output or "cannot allocate memory" in output:
            output = f"the test exceeded the memory limit of {self.limits.megabytes} MB"
        lines = [printable(line) for line in output.splitlines() if not LEFT_OUT.match(line)]
        report.always(f"{stage.test} must pass with {self.runs} seeds or more", code == 0, detail="\n".join(lines)[:SHOWN])
        if code == 0:
            report.sometimes(self.REACHED, True)
        elif image := next(work.glob(f"tmp/**/{stage.test}/*.svg"), None):
            source = "data:image/svg+xml;base64," + base64.b64encode(image.read_bytes()).decode()
            report.diagram = {"source": source, "caption": f"The minimized run in which {stage.test} fails."}
        return report

    def _run(self, work: pathlib.Path, command: list[str], seconds: float,
             tool: bool = False, offline: bool = False, runs: int = 0) -> tuple[int, str]:
        """Run a command with limits, and return its exit status and its output. At a limit, these are -1 and the limit.

        Raise a Fault if the failure is not that of the student's code. The limits of a tool are the grader's own.
        """
        environment = self._environment(work, tool)
        environment |= {"GOPROXY": "off"} if offline else {}
        environment |= {"LIGHTCONE_RUNS": str(runs)} if runs else {}  # tests that do not use simtest would reject its flag
        limits = "" if tool else f"ulimit -d {self.limits.megabytes << 10}; ulimit -f {OUTPUT_BYTES // 512};"
        done = simulator.limited(limits, command, seconds, OUTPUT_BYTES, cwd=work, env=environment)
        if done.code:
            machine.check_disk(self.scratch, done.output)
        if tool and done.exceeded:
            raise machine.Fault(f"the Go compiler exceeded its limit of {done.exceeded}")
        if tool and done.code and (crash := CRASHED.search(done.output)):
            raise machine.Fault(f"the Go compiler failed: {crash[0]}")
        return (-1, done.exceeded) if done.exceeded else (done.code, done.output.strip())

    def _environment(self, work: pathlib.Path, tool: bool) -> dict[str, str]:
        inherited = {name: value for name, value in os.environ.items() if tool and not name.startswith("LIGHTCONE")}
        return inherited | {"TMPDIR": str(work / "tmp"), "GOWORK": "off", "GOFLAGS": "", "GOGC": "400" if tool else "100"}
