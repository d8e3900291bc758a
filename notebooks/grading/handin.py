"""Reads a handed-in notebook as data. Nothing in it is trusted, and its saved outputs are ignored."""

import dataclasses
import json
import pathlib
import re
from typing import Any

from . import course

FILE_BYTES = 100 << 20
GO = "this is a Go hand-in; grade it with lightcone lab grade and its lab's name as --lab"
OTHER = "Other text"


class Unreadable(Exception):
    """The file is not a notebook."""


class Inaccessible(Unreadable):
    """The grader's machine cannot read the file, which says nothing about its content."""


@dataclasses.dataclass
class Cell:
    kind: str
    id: str
    source: str
    count: int | None


@dataclasses.dataclass
class HandIn:
    cells: list[Cell]
    lab: int | None  # the lab that the notebook claims to be
    student: str | None  # the id that it claims; None in version 1
    course: str  # identifies the student folder that it came from


def read(path: pathlib.Path) -> HandIn:
    if path.suffix == ".go":
        raise Unreadable(GO)
    try:
        if path.stat().st_size > FILE_BYTES:
            raise Unreadable(f"the file is larger than {FILE_BYTES >> 20} MB; clear the notebook's outputs and hand it in again")
        data = path.read_bytes()
    except OSError as problem:
        raise Inaccessible(f"the file cannot be read: {problem.strerror}") from None
    try:
        try:
            document = json.loads(data, strict=False)
        except UnicodeDecodeError:  # saved by a Windows editor
            document = json.loads(data.decode("cp1252"), strict=False)
    except (ValueError, RecursionError) as problem:
        raise Unreadable(f"the file is not a Jupyter notebook, or is damaged ({problem}); hand in the saved .ipynb file") from None
    return parse(document)


def cells_of(document: Any) -> list[Cell]:
    if not isinstance(document, dict) or not isinstance(document.get("cells"), list):
        raise Unreadable("the file has no list of cells, so it is not a Jupyter notebook; hand in the saved .ipynb file")
    return [_cell(cell) for cell in document["cells"] if isinstance(cell, dict)]


def parse(document: Any) -> HandIn:
    cells = cells_of(document)
    code = "\n".join(cell.source for cell in cells if cell.kind == "code")
    metadata = document.get("metadata")
    front = metadata["lightcone"] if isinstance(metadata, dict) and isinstance(metadata.get("lightcone"), dict) else {}
    claimed = [front.get("lab"), *map(int, re.findall(r"\bLab\((\d{1,3})[,)]", code))]  # some editors drop metadata
    lab = next((lab for lab in claimed if type(lab) is int and lab in course.notebooks()), None)
    student = _student(code)
    current = course.notebooks()[lab].get("metadata", {}).get("lightcone", {}).get("version") if lab else None
    if student is None and lab and front.get("version") == current:  # the cell with the id was deleted
        student = ""
    return HandIn(cells, lab, student, str(front.get("course", "")))


def _student(code: str) -> str | None:
    """Return the id in the last call of Lab that has one. It is a string, or a name that a line of its own binds to a string."""
    text = r"""(?:"([^"\n]{0,200})"|'([^'\n]{0,200})')"""
    calls = re.findall(rf"(?m)^[^#\n]{{0,200}}\bLab\(\s*\d+\s*,\s*(?:student\s*=\s*)?(?:{text}|(\w{{1,200}}))", code)
    ids = []
    for double, single, name in calls[-20:]:
        bound = re.findall(rf"(?m)^{name} *= *{text}", code) if name else []
        ids.append(double + single + "".join(bound[-1] if bound else ()))
    return next(filter(None, reversed(ids)), "") if ids else None


def _cell(cell: dict[str, Any]) -> Cell:
    source, count = cell.get("source") or "", cell.get("execution_count")
    text = "".join(map(str, source)) if isinstance(source, list) else str(source)
    return Cell(str(cell.get("cell_type", "code")), str(cell.get("id", "")), text, count if isinstance(count, int) else None)


def written(handin: HandIn, lab: int, version_1: bool = False) -> list[dict[str, str]]:
    """Return the free-text answers: the text under each Explain question, and then any other text that the student added."""
    given = course.sources(lab, "markdown", version_1)
    questions = [q for text in given if text.startswith("## Explain") for q in re.findall(r"(?m)^\d\. .*", text)]
    for former in course.FORMER_QUESTIONS.get(lab, []):
        if any(former in cell.source for cell in handin.cells):
            questions = [former if q[:3] == former[:3] else q for q in questions]
    ids = {cell.get("id") for cell in course.notebooks(version_1)[lab]["cells"]}
    answers: dict[str, list[str]] = {question: [] for question in [*questions, OTHER]}
    current = OTHER
    # A student may split the Explain cell, or delete its heading.
    rubrics = [line for text in given if text.startswith("## Explain") for line in re.findall(r"(?m)^\*Rubric:.*", text)]
    marks = ["## Explain", *questions, *rubrics]
    # Once a question is found, a line that resembles it is an answer, and not the wording of another release.
    found = {question for question in questions if any(question in cell.source for cell in handin.cells)}
    for cell in handin.cells:
        if cell.kind not in ("markdown", "raw"):
            continue
        explains = any(mark in cell.source for mark in marks)
        if not explains and (cell.id in ids or any(_similar(cell.source, text, 0.5) for text in given)):
            continue
        further = False
        for line in cell.source.splitlines():
            if asked := next((q for q in questions if line[:3] == q[:3] and _similar(line[:len(q)], q, 0.25)), None):
                current = asked
                if line.startswith(asked):
                    line = line[len(asked):]
                elif asked not in found and len(line) <= 1.3 * len(asked):
                    line = ""
                found.add(asked)
            if line.startswith("## Further"):
                current, further = OTHER, True
            elif not line.startswith(("## Explain", "*Rubric:")) and not (further and line.startswith("* ")):
                answers[current].append(line.replace("*(your words)*", ""))
    texts = {question: re.sub(r"\n{3,}", "\n\n", "\n".join(lines)).strip() for question, lines in answers.items()}
    return [{"question": question, "answer": text} for question, text in texts.items() if text or question != OTHER]


def _similar(a: str, b: str, share: float) -> bool:
    """Report whether two texts have this share of their words in common. Releases of a lab differ in wording."""
    first, second = (set(re.findall(r"\w+", text.lower())) for text in (a, b))
    return len(first & second) >= share * len(first | second)
