#!/usr/bin/env python3
"""Grade a notebook over other seeds than the public ones.

    python3 notebooks/grade.py 01-the-missing-reply.ipynb --seeds 1001..1030 [--json]

The notebook's code runs in a child process with limits, and returns its answers as data. This is not a security sandbox:
see docs/howto/run-a-course.md.
"""

import argparse
import importlib
import json
import math
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))

import labs
import lightcone
from grading import course, handin

PROTECTED = sys.platform != "win32"  # the child process needs POSIX
if PROTECTED:
    from grading import checker, machine, session, simulator


def checks(number):
    """The checks of a lab: the module checks.labNN."""
    return importlib.import_module(f"checks.lab{number:02d}")


def names(module):
    """The names that an answer may use without importing them."""
    return {"lc": lightcone, "math": math, module.__name__.rpartition(".")[2]: module}


def answer(source, exercise, module, known=None):
    """What the source of an answer cell answers; known are the names of the cells before it, to which it adds its own."""
    known = names(module) if known is None else known
    exec(source, known)
    return known[f"answer_{exercise}"]


def cells(notebook):
    """The answer cells of a notebook: {exercise: source}."""
    return {int(c["id"].removeprefix("exercise-")): "".join(c["source"]) for c in notebook["cells"] if c.get("id", "").startswith("exercise-")}


def grade(notebook, seeds):
    """The reports of a notebook's answers, in order."""
    if PROTECTED:
        return checked(handin.parse(notebook), seeds)
    print("grade.py: on Windows the notebook's code runs inside the checker, which it can fool; use WSL for protection", file=sys.stderr)
    work = handin.parse(notebook)
    chosen = variant(work)
    module, known, sources, reports = labs.assigned(work.lab, chosen), names(checks(work.lab)), cells(notebook), []
    if chosen is not None:
        known |= {"lab": labs.Lab(work.lab, work.student), f"lab{work.lab:02d}": importlib.import_module(f"support.lab{work.lab:02d}")}
    for n in labs.exercises(module):
        try:
            reports.append(labs.grade(module, n, answer(sources.get(n, f"answer_{n} = ..."), n, module, known), seeds))
        except Exception as problem:
            reports.append(labs.Report(n, getattr(module, f"exercise_{n}").about))
            reports[-1].always("the answer's cell runs by itself", False, detail=f"{type(problem).__name__}: {problem}")
    return reports


def graded(path, seeds):
    """The reports of a notebook file, and its points as data."""
    if PROTECTED:
        work = handin.read(path)
        reports = checked(work, seeds)
        score = checker.score(work.lab, reports, variant(work))
        return reports, score | {"exercises": [e | {"diagram": None} for e in score["exercises"]]}
    work = handin.read(path)
    module, reports = labs.assigned(work.lab, variant(work)), grade(json.loads(path.read_bytes()), seeds)
    worth = [getattr(module, f"exercise_{r.exercise}").points for r in reports]
    exercises = [r.data() | {"points": of if r.passed else 0, "of": of} for r, of in zip(reports, worth)]
    return reports, {"points": sum(e["points"] for e in exercises), "of": sum(worth), "exercises": exercises}


def variant(work):
    """Return the variant of the id in a hand-in, or None for version 1 of its lab."""
    if work.lab is None:
        raise handin.Unreadable("the notebook does not say which lab it is; use lightcone lab grade with --lab")
    if work.course and work.course != labs.course().hash("course"):
        raise handin.Unreadable("the notebook is from a student folder; use the grade.py in that course's teacher folder")
    return None if work.student is None and work.lab in course.notebooks(True) else labs.course().for_teacher().variant(work.lab, work.student or "")


def checked(work, seeds):
    """The reports of a hand-in, one for each exercise of its lab."""
    with simulator.installed() as scratch:
        reports = checker.Checker(scratch, seeds, session.Limits()).reports(work, work.lab, variant(work))
    if faults := machine.faults([report.data() for report in reports]):
        raise machine.Fault(f"not graded, because the grader failed: {'; '.join(faults)}")
    return reports


def seed_range(text):
    first, _, last = text.partition("..")
    seeds = range(int(first), int(last or first) + 1)
    if not seeds:
        raise argparse.ArgumentTypeError(f"got {text!r}, want a range of seeds such as 1001..1030")
    return seeds


def main():
    options = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    options.add_argument("notebook", type=pathlib.Path)
    options.add_argument("--seeds", type=seed_range, default=labs.PUBLIC, help="such as 1001..1030; by default the public ones")
    options.add_argument("--json", action="store_true", help="one JSON document, for an autograder")
    chosen = options.parse_args()
    try:
        reports, score = graded(chosen.notebook, chosen.seeds)
    except (handin.Unreadable, lightcone.Refused, OSError, ValueError) as problem:
        sys.exit(f"{chosen.notebook}: {problem}")
    if chosen.json:
        print(json.dumps({"notebook": chosen.notebook.name} | score, indent=2))
    else:
        print("\n".join(r.text() for r in reports))
        print(f"{score['points']} of {score['of']} points")
    return 0 if score["points"] == score["of"] else 1


if __name__ == "__main__":
    sys.exit(main())
