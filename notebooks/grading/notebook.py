"""Grades the hand-ins of a notebook lab."""

import pathlib
import re

from labkit.variants import Course

from . import checker, course, handin, machine
from .identity import Identity
from .outputs import Result

FOREIGN = "the notebook is from the student folder of another course, whose parameters differ"
ID_CELL = re.compile(r"\s*from labs import Lab\s+lab = Lab\(.*\)\s*")


def candidates(files: list[pathlib.Path]) -> list[pathlib.Path]:
    return [file for file in files if ".ipynb" in map(str.lower, file.suffixes[-2:]) and file.suffix.lower() != ".zip"]


class NotebookLab:
    """One notebook lab of a course."""

    def __init__(self, lab: int, taught: Course, grader: checker.Checker) -> None:
        self.lab, self.course, self.grader = lab, taught, grader

    def claim(self, files: list[pathlib.Path]) -> str:
        """Return the student id that a hand-in gives itself."""
        try:
            return handin.read(self._chosen(files)).student or "" if candidates(files) else ""
        except handin.Unreadable:
            return ""

    def grade(self, files: list[pathlib.Path], identity: Identity) -> Result:
        """Return the points, the reports and the notes for one student's files."""
        variant: int | None = self.course.variant(self.lab, identity.id or "")
        result: Result = {"notebook": "", "written": [], **checker.score(self.lab, [], variant)}
        notebooks, notes = candidates(files), []
        if not notebooks:
            go = any(file.suffix == ".go" for file in files)
            return result | {"points": None, "notes": [handin.GO if go else "there is no .ipynb file; if it is in an archive, unpack it"]}
        file = self._chosen(files)
        result["notebook"] = file.name
        if len(notebooks) > 1:
            notes.append(f"there are {len(notebooks)} notebooks, and {file.name} was graded")
        try:
            work = handin.read(file)
        except handin.Inaccessible as problem:
            raise machine.Fault(str(problem)) from None
        except handin.Unreadable as problem:
            points = 0 if file.suffix.lower() == ".ipynb" else None  # ada.ipynb.gz and ada.ipynb.pdf are not damaged notebooks
            return result | {"points": points, "notes": [*notes, str(problem)]}
        if work.lab not in (self.lab, None):
            notes.append(f"the notebook is for lab {work.lab}, and was graded as lab {self.lab}")
        is_foreign = bool(work.course) and work.course != self.course.hash("course")
        if is_foreign and identity.is_confirmed:
            notes.append(f"{FOREIGN}; it was checked with this course's parameters, so right answers may have failed")
        elif is_foreign:
            identity = Identity(None, f"held for the teacher: {FOREIGN}; to grade it, pass that course's course.json as --course, "
                                      "or pass --match HAND-IN=ID for this course's parameters")
        if work.student is None and self.lab in course.notebooks(version_1=True) and not self.course.key:
            variant = None
        elif identity.note:
            notes.append(identity.note)
        result["written"] = handin.written(work, self.lab, variant is None)
        if identity.id is None:
            return result | {"points": None, "held": True, "notes": notes}
        return result | checker.score(self.lab, self.grader.reports(work, self.lab, variant), variant) | {"notes": notes}

    def _chosen(self, files: list[pathlib.Path]) -> pathlib.Path:
        notebooks = candidates(files)
        return notebooks[0] if len(notebooks) == 1 else min(notebooks, key=self._rank)

    def _rank(self, file: pathlib.Path) -> tuple[bool, bool]:
        """Prefer a notebook of this lab, and then one with answers in it."""
        try:
            work = handin.read(file)
        except handin.Inaccessible:  # it may be the right one, so grade reports the failure instead of scoring another
            return False, False
        except handin.Unreadable:
            return True, True
        given = course.sources(self.lab, "code", work.student is None and self.lab in course.notebooks(version_1=True))
        own = [cell.source for cell in work.cells if cell.kind == "code" and cell.source not in given]
        return work.lab != self.lab, not any(source.strip() and not ID_CELL.fullmatch(source) for source in own)
