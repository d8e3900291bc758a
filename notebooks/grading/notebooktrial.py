"""Prepares an instructor's notebook lab, and tries it with the grader that the students' hand-ins will meet."""

import functools
import importlib
import inspect
import pathlib
import re
import types
from collections.abc import Callable
from typing import Any

import labs
import solutions
from labkit import variants

from . import checker, course, draft, handin
from .mistakes import Mistakes, indented
from .session import Limits


class NotebookTrial:
    """One notebook lab in the grader's copy of the folder."""

    def __init__(self, lab: int, mistakes: Mistakes) -> None:
        self.lab, self.mistakes = lab, mistakes
        self.draft = draft.Draft(lab, mistakes)
        self.checks_file = f"checks/lab{lab:02d}.py"
        self.solution_file = f"solutions/lab{lab:02d}.py"
        self.exercises: list[int] = []
        self.raised: dict[int, Exception] = {}  # by the check of an exercise, for the latest answer

    def prepare(self) -> dict[str, str]:
        """Report the mistakes that show without a run, and return the files that must change."""
        checks = self._imported(self.checks_file)
        if re.search(rb"(?m)^\s*(from|import) solutions\b", (course.NOTEBOOKS / self.checks_file).read_bytes()):
            self.mistakes.add(self.checks_file, "the checks import the solutions, which only packing has; move the shared code here")
        self.exercises = self._declared(checks) if checks else []
        if not self.draft.read() or not self.exercises:
            return {}
        self.draft.name_cells(self.exercises)
        changed = {}
        if (course.NOTEBOOKS / self.solution_file).exists():
            self._check_solutions()
        else:
            changed[self.solution_file] = self._solutions_from_notebook()
        return changed | {self.draft.file: self.draft.text()}

    def _imported(self, file: str) -> types.ModuleType | None:
        try:
            return importlib.import_module(file.removesuffix(".py").replace("/", "."))
        except (Exception, SystemExit) as problem:
            self.mistakes.add_exception(file, problem)
            return None

    def _declared(self, checks: types.ModuleType) -> list[int]:
        """Return the numbers of the exercises, or none if their names are wrong."""
        names = sorted(name for name in vars(checks) if name.startswith("exercise_"))
        numbers = list(range(1, len(names) + 1))
        if not names or set(names) != {f"exercise_{n}" for n in numbers}:
            self.mistakes.add(self.checks_file, f"the exercises are {names}; name their functions exercise_1, exercise_2 and so on")
            return []
        for n in numbers:
            function = getattr(checks, f"exercise_{n}")
            line = function.__code__.co_firstlineno if inspect.isfunction(function) else None
            for problem in _misdeclared(function):
                self.mistakes.add(self.checks_file, f"exercise_{n} {problem}", line)
        return numbers

    def _check_solutions(self) -> None:
        if not (module := self._imported(self.solution_file)):
            return
        for n in self.exercises:
            if not callable(getattr(module, f"answer_{n}", None)):
                self.mistakes.add(self.solution_file, f"exercise {n} has no solution; add a function answer_{n}(given) that returns it")
        wrong = getattr(module, "WRONG", {})
        if not isinstance(wrong, dict) or not all(n in self.exercises and _are_wrong_answers(wrong[n]) for n in wrong):
            self.mistakes.add(self.solution_file, "WRONG has another form than {exercise: [Wrong(function, requirement, why), ...]}; "
                                                  f"write it so, for some of the exercises {self.exercises}")

    def _solutions_from_notebook(self) -> str:
        """Move the notebook's answers into a module of solutions, and return its source."""
        parts = ['"""The answers that the notebook had before it was packed."""\n\nfrom solutions import Code\n']
        for n, source in self.draft.take_answers(self.exercises).items():
            if draft.is_blank(source):
                self.mistakes.add(self.draft.file, f"exercise {n} has no solution; write it in the cell of answer_{n}, "
                                                   f"or as a function answer_{n}(given) in {self.solution_file}")
            parts.append(f"def answer_{n}(given):\n    return Code({source!r})\n")
        # A failing solution must be reported where the instructor wrote it.
        self.mistakes.moved = self.mistakes.moved | {self.solution_file: self.draft.file}
        return "\n\n".join(parts)

    def verify(self, scratch: pathlib.Path) -> str:
        """Report the mistakes that runs show, and return what was tried."""
        self.grader = checker.Checker(scratch, labs.PUBLIC, Limits())
        checks = importlib.import_module(f"checks.lab{self.lab:02d}")
        functions = [getattr(checks, f"exercise_{n}") for n in self.exercises]
        for n, function in zip(self.exercises, functions):
            setattr(checks, f"exercise_{n}", self._watched(n, function))
        # The first variants give every exercise each of its levels.
        chosen = range(variants.LEVELS if any(function.levels for function in functions) else 1)
        self._try_solutions(chosen)
        self._try_blank(chosen)
        wrong = self._try_wrong_answers()
        self._try_other_cells()
        levels = f" with all {len(chosen)} sets of parameters" if len(chosen) > 1 else ""
        points = sum(function.points for function in functions)
        return f"the solution earns {points} points{levels}; the blank lab earns 0; wrong answers that fail: {wrong}"

    def _watched(self, n: int, function: Callable[..., None]) -> Callable[..., None]:
        """Return a check that remembers its exception, of which the grader would keep only the text."""
        @functools.wraps(function)
        def check(*arguments: Any, **parameters: Any) -> None:
            try:
                function(*arguments, **parameters)
            except labs.Invalid:
                raise
            except Exception as problem:
                self.raised[n] = problem
                raise
        return check

    def _filled(self, sources: dict[int, str]) -> handin.HandIn:
        return handin.parse(solutions.filled(course.notebooks()[self.lab], {f"exercise-{n}": text for n, text in sources.items()}))

    def _reports(self, sources: dict[int, str], variant: int) -> dict[int, labs.Report]:
        """Grade the cells of some answers. Leave out an exercise whose check raises an exception, and report that instead."""
        self.raised = {}
        reports = self.grader.reports(self._filled(sources), self.lab, variant) if sources else []
        for problem in self.raised.values():
            self.mistakes.add_exception(self.checks_file, problem)
        return {r.exercise: r for r in reports if r.exercise in sources and r.exercise not in self.raised}

    def _cells(self, answers: dict[int, Callable[[Any], Any]], variant: int) -> dict[int, str]:
        """Return the cells for functions of the solutions. Leave out a function that raises an exception, and report that instead."""
        sources = {}
        for n, answer in answers.items():
            try:
                value = answer(solutions.given(self.lab, variant, n))
            except Exception as problem:
                self.mistakes.add_exception(self.solution_file, problem)
                continue
            if callable(value):
                fix = f'return its source, as in solutions.Code("def answer_{n}(x): ...")'
                self.mistakes.add(self.solution_file, f"answer_{n} returns a function; {fix}")
            else:
                sources[n] = solutions.source(n, value)
        return sources

    def _solutions(self) -> dict[int, Callable[[Any], Any]]:
        return {n: getattr(solutions.module(self.lab), f"answer_{n}") for n in self.exercises}

    def _try_solutions(self, chosen: range) -> None:
        passing = self._solutions()
        for variant in chosen:
            reports = self._reports(self._cells(passing, variant), variant)
            passing = {n: passing[n] for n, report in reports.items() if report.passed}  # one failure of each is enough
            for n, report in reports.items():
                if not report.lines:
                    self.mistakes.add(self.checks_file, f"exercise_{n} requires nothing; call report.always or report.sometimes in it")
                elif not report.passed:
                    self.mistakes.add(self.solution_file, f"the solution of exercise {n} fails{self._parameters(variant, n)}; "
                                                          f"correct it or its check:\n{self._shown(report)}")

    def _try_blank(self, chosen: range) -> None:
        cells = {cell["id"]: "".join(cell["source"]) for cell in course.notebooks()[self.lab]["cells"]}
        # The grader skips a cell that is as it was handed out, so each gets a statement that does nothing.
        starters = {n: f"{cells[f'exercise-{n}']}\npass" for n in self.exercises if not draft.is_blank(cells[f"exercise-{n}"])}
        for variant in chosen:
            for n, report in self._reports(starters, variant).items():
                if report.passed:
                    self.mistakes.add(self.draft.file, f"exercise {n} passes as it is handed out{self._parameters(variant, n)}; "
                                                       f"replace its cell by: answer_{n} = ...")
                    del starters[n]

    def _try_wrong_answers(self) -> int:
        """Try the wrong answers with the practice parameters, and return their number."""
        wrong = [(n, answer) for n, answers in getattr(solutions.module(self.lab), "WRONG", {}).items() for answer in answers]
        for n, answer in wrong:
            report = self._reports(self._cells({n: answer.answer}, variants.PRACTICE), variants.PRACTICE).get(n)
            if report and report.lines and answer.property not in report.failed():
                self.mistakes.add(self.solution_file, f"the wrong answer {answer.why!r} does not violate {answer.property!r}; "
                                                      "make the check stricter, or name a requirement that is not met:\n"
                                                      + self._shown(report))
        return len(wrong)

    def _try_other_cells(self) -> None:
        """Run the whole solved notebook, since grading runs only the cells that an answer needs."""
        if not self.mistakes.found:
            solved = self._filled(self._cells(self._solutions(), variants.PRACTICE))
            for problem in self.grader.run_all(solved, self.lab, variants.PRACTICE)[:1]:  # later cells often fail because of the first
                self.mistakes.add(self.draft.file, f"{problem}; correct this cell")

    def _parameters(self, variant: int, n: int) -> str:
        given = vars(solutions.given(self.lab, variant, n))
        return f" with the parameters {given}" if given else ""

    def _shown(self, report: labs.Report) -> str:
        return indented(report.text().replace("notebooks/scenarios/", self.mistakes.path("scenarios/")))


def _are_wrong_answers(answers: Any) -> bool:
    return isinstance(answers, list) and all(isinstance(answer, solutions.Wrong) and callable(answer.answer) for answer in answers)


def _misdeclared(function: Any) -> list[str]:
    """Return what is wrong with the declaration of an exercise."""
    if not hasattr(function, "about"):
        return ['is not marked as an exercise; put @exercise("what to do", points=5) above it']
    problems = []
    if not isinstance(function.about, str) or not labs.whole(function.points) or function.points < 1:
        problems.append(f"has the title {function.about!r} and the points {function.points!r}; give a text, and a whole number from 1")
    if not all(isinstance(hint, str) and len(hint) > 1 for hint in function.hints):  # a single text has become a list of its letters
        problems.append('has hints that are not a list of texts; write hints=["...", "..."]')
    levels = function.levels
    if levels is None and function.task:
        problems.append("has a task but no levels; add levels, or write the task in the notebook")
    are_dicts = isinstance(levels, list) and all(isinstance(parameters, dict) for parameters in levels)
    if levels is not None and not (are_dicts and len(levels) == variants.LEVELS):
        return [*problems, f"has levels that are not a list of {variants.LEVELS} dicts; give that many, or omit levels"]
    for parameters in levels or [{}]:
        try:
            inspect.signature(function).bind("answer", "report", "seeds", **parameters)
        except TypeError:
            arguments = ", ".join(map(str, ["answer", "report", "seeds", *parameters]))
            return [*problems, f"has other arguments than its levels; declare it with ({arguments})"]
    for level in range(len(levels or [])):
        try:
            labs._bound(function, level, function.points)
        except Exception as problem:
            names = ", ".join("{" + name + "}" for name in levels[level] if not name.startswith("_"))
            return [*problems, f"has a task that cannot be filled in ({type(problem).__name__}: {problem}); use only {names}"]
    return problems
