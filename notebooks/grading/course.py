"""The labs: their notebooks as handed out, and the helpers that an answer may use.

The folder version1 holds the notebooks of version 1, which had no student ids. The grader needs them to tell a student's cells from
the lab's own. Version 1 imported its helpers from the checks, so the grader passes on only some of each module's functions.
"""

import ast
import functools
import json
import pathlib
import re
from typing import Any

NOTEBOOKS = pathlib.Path(__file__).resolve().parent.parent

# An answer to version 1 may use the constants of checks/labNN.py, and the functions that its notebook names. These are the exceptions.
HARMLESS = {3: {"vector_less"}, 8: {"many"}}  # allowed, although the notebook does not name them
GIVEAWAYS = {(3, 1): {"past"}, (3, 2): {"stamps"}, (3, 3): {"stamps"}, (6, 2): {"takeover"}}  # these return the answer to (lab, exercise)
REMOTE = {1: {"case"}}  # these return a run and their source holds an answer key, so the grader calls them for the student

# Explain questions of released notebooks, by lab, whose successors have other answers. A teacher must see the one that was asked.
FORMER_QUESTIONS = {
    13: ['1. A liar can do all that an omitting node can. Yet `vote` survives lies, and not omissions. It also survives crash-'
         'recovery without writing to a disk. Use the column "who gets the promise" to explain both. What is that promise worth to'
         ' a user of the node that restarts?'],
}


@functools.cache
def notebooks(version_1: bool = False) -> dict[int, dict[str, Any]]:
    """Return the notebooks as they are handed out, by lab number."""
    folder = NOTEBOOKS / "grading" / "version1" if version_1 else NOTEBOOKS
    return {int(file.name[:2]): json.loads(file.read_bytes()) for file in sorted(folder.glob("[0-9][0-9]-*.ipynb"))}


def sources(lab: int, kind: str, version_1: bool = False) -> list[str]:
    """Return the sources of the lab's own cells of one type."""
    return ["".join(cell["source"]) for cell in notebooks(version_1)[lab]["cells"] if cell["cell_type"] == kind]


@functools.cache
def helpers(lab: int, exercise: int) -> dict[str, Any]:
    """Return the lab's module of checks as an answer to this exercise of version 1 sees it."""
    tree = ast.parse((NOTEBOOKS / "checks" / f"lab{lab:02d}.py").read_text(encoding="utf-8"))
    named = set(re.findall(rf"\blab{lab:02d}\.(\w+)", "\n".join(sources(lab, "code", True) + sources(lab, "markdown", True))))
    remote = REMOTE.get(lab, set())
    allowed = (named | HARMLESS.get(lab, set())) - GIVEAWAYS.get((lab, exercise), set()) - remote
    dropped = {s.name for s in tree.body if isinstance(s, ast.FunctionDef)} - allowed
    kept: list[ast.stmt] = []
    for statement in tree.body:
        names = [node for node in ast.walk(statement) if isinstance(node, ast.Name)]
        if isinstance(statement, ast.Assign) and any(name.id in dropped for name in names):
            dropped |= {name.id for target in statement.targets for name in ast.walk(target) if isinstance(name, ast.Name)}
        elif not (isinstance(statement, ast.FunctionDef) and statement.name in dropped):
            kept.append(statement)
    return {"source": ast.unparse(ast.Module(kept, [])), "withheld": sorted(dropped - remote), "remote": sorted(remote)}
