"""Collects the mistakes in an instructor's lab, each with the path that the file has in the instructor's folder."""

import dataclasses
import os
import pathlib
import traceback
import types

import lightcone

from .course import NOTEBOOKS


@dataclasses.dataclass
class Mistakes:
    """The mistakes in one lab. Files are named relative to the grader's copy of the folder."""

    folder: str
    moved: dict[str, str]  # the names in the folder, where they differ from those in the copy
    found: list[str] = dataclasses.field(default_factory=list)

    def path(self, file: str) -> str:
        return os.path.join(self.folder, self.moved.get(file, file))

    def add(self, file: str, text: str, line: int | None = None) -> None:
        message = f"{self.path(file)}{f':{line}' if line else ''}: {text}"
        if message not in self.found:
            self.found.append(message)

    def add_exception(self, file: str, problem: BaseException) -> None:
        """Report an exception at the last line of the lab that it passed through, or else in file."""
        places = [(frame.filename, frame.lineno) for frame in traceback.extract_tb(problem.__traceback__)]
        text = f"{type(problem).__name__}: {problem}; correct this line"
        if isinstance(problem, SyntaxError):
            places.append((problem.filename or "", problem.lineno))
            text = f"{problem.msg}; correct the syntax"
        elif isinstance(problem, AttributeError) and isinstance(problem.obj, types.SimpleNamespace):  # a student's parameters
            text = f"there is no parameter {problem.name!r}; use one of {', '.join(vars(problem.obj)) or 'the levels that you add'}"
        elif isinstance(problem, lightcone.Refused):
            refusal = str(problem).replace("notebooks/scenarios/", self.path("scenarios/"))
            text = f"the command refuses this run; correct the scenario or the settings:\n{indented(refusal)}"
        for name, line in reversed(places):
            path = pathlib.Path(name).resolve()
            if path.is_relative_to(NOTEBOOKS) and os.path.isfile(self.path(own := path.relative_to(NOTEBOOKS).as_posix())):
                return self.add(own, text, line)
        self.add(file, text)


def indented(text: str) -> str:
    return "\n".join(f"    {line}" for line in text.splitlines())
