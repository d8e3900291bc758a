#!/usr/bin/env python3
"""Time lightcone lab grade on a generated class.

    python3 notebooks/time_grading.py LAB [--students 200] [--distinct]

Each answer is the solution, or with probability 0.3 one of the wrong answers in solutions/. With --distinct, each student also
adds an offset of their own to every duration in an answer, so that no two students share the simulations of those answers.
"""

import argparse
import functools
import importlib
import json
import os
import pathlib
import random
import re
import subprocess
import tempfile
import time

import lightcone
from grading import course


def shifted(student: int, duration: re.Match[str]) -> str:
    return f'"{int(duration[1]) * (1000 if duration[2] == "s" else 1) + student / 1000:.3f}ms"'


def hand_in(lab: int, student: int, distinct: bool) -> str:
    solution, chance = importlib.import_module(f"solutions.lab{lab:02d}"), random.Random(student)
    answers = dict(solution.CELLS)
    for exercise, wrong in solution.MUTANTS.items():
        name = f"exercise-{exercise}"
        if chance.random() < 0.3:
            answers[name] = chance.choice(wrong)[0]
        if distinct:
            answers[name] = re.sub(r'"(\d+)(ms|s)"(?!:)', functools.partial(shifted, student), answers[name])
    notebook = course.notebooks()[lab]
    return json.dumps(notebook | {"cells": [cell | {"source": answers.get(cell["id"], cell["source"])} for cell in notebook["cells"]]})


def main() -> None:
    parser = argparse.ArgumentParser(description="Time lightcone lab grade on a generated class.")
    parser.add_argument("lab", type=int)
    parser.add_argument("--students", type=int, default=200)
    parser.add_argument("--distinct", action="store_true")
    options, command = parser.parse_args(), lightcone.command()
    with tempfile.TemporaryDirectory() as folder:
        for student in range(options.students):
            pathlib.Path(folder, f"s{student}.ipynb").write_text(hand_in(options.lab, student, options.distinct))
        before, began = os.times(), time.monotonic()
        subprocess.run([command, "lab", "grade", folder, "--seeds", "1001..1020", "--out", f"{folder}/grades"], check=True)
        after = os.times()
    cpu = after.children_user + after.children_system - before.children_user - before.children_system
    print(f"lab {options.lab}: {time.monotonic() - began:.0f} s elapsed, {cpu:.0f} s of CPU time")


if __name__ == "__main__":
    main()
