#!/usr/bin/env python3
"""Test the exercises of one lab, without executing its notebook. test_notebooks.py runs this file for each lab.

    python3 notebooks/test_exercises.py LAB [--sample] [--only EXERCISE] [form] [references] [wrong] [hints] [discreet] [copied] [released]

--sample tries one level of each exercise, the first wrong answer to it, and two students, and runs discreet for two labs.
"""

import argparse
import functools
import os
import sys
import time

import numpy

import grade
import labs
import solutions
from grading import simulator
from labkit import variants, wire

HIDDEN = range(1001, 1021)
DIAGRAM_BYTES = 190_000  # encoded; test_notebooks.py limits a whole output to 200,000
STUDENTS = [f"s{n:07d}" for n in range(1, 51)]


def at_level(level):
    """Return the variant in which every exercise has this level."""
    assert all(variants.level(level, n) == level for n in range(1, 9))
    return level


def exercises(options):
    return [n for n in labs.exercises(labs.assigned(options.lab, 0)) if options.only in (None, n)]


def function(lab, variant, n):
    return getattr(labs.assigned(lab, variant), f"exercise_{n}")


def evaluated(cell, n):
    names = {}
    exec(cell, names)
    return names[f"answer_{n}"]


class Failed(Exception):
    pass


class UntilFailure(labs.Report):
    """Saves the simulations that would follow the first violation."""

    def always(self, name, holds, *arguments, **options):
        if not holds:
            raise Failed
        super().always(name, holds, *arguments, **options)


@functools.cache
def passes(exercise, n, cell):
    report = UntilFailure(n, "")
    try:
        exercise(evaluated(cell, n), report, labs.PUBLIC)
    except (Failed, labs.Invalid):
        return False
    return report.passed


def form(options):
    """Each exercise has hints and wrong answers, and two variants have less than 40 % of the points in common."""
    module = grade.checks(options.lab)
    declared = [getattr(module, f"exercise_{n}") for n in labs.exercises(module)]
    for n, exercise in enumerate(declared, 1):
        if len(exercise.hints) < 2:
            yield f"exercise {n} has {len(exercise.hints)} hints, want at least 2"
        if len(solutions.module(options.lab).WRONG.get(n, [])) < 3:
            yield f"exercise {n} has fewer than 3 wrong answers"
        if exercise.levels and len({repr(level) for level in exercise.levels}) != variants.LEVELS:
            yield f"exercise {n} must have {variants.LEVELS} different levels"
        given = function(options.lab, 0, n).given
        if wire.decode(wire.encode(given, [])) != given:
            yield f"exercise {n} has parameters that are not plain data"
    common = sum(e.points for e in declared if not e.levels) + max(e.points for e in declared if e.levels)
    if common >= 0.4 * sum(e.points for e in declared):
        yield f"two variants can have {common} of {sum(e.points for e in declared)} points in common, want less than 40 %"


def references(options):
    """The reference passes at every level, with the public seeds and with others."""
    for n in exercises(options):
        for level in [(5 * n + options.lab) % variants.LEVELS] if options.sample else range(variants.LEVELS):
            cell = solutions.reference(options.lab, at_level(level), n)
            if not options.sample and not passes(function(options.lab, level, n), n, cell):
                yield f"level {level}: {cell}\n{labs.grade(labs.assigned(options.lab, level), n, evaluated(cell, n)).text()}"
            if not (report := labs.grade(labs.assigned(options.lab, level), n, evaluated(cell, n), HIDDEN)).passed:
                yield f"level {level}, hidden seeds: {cell}\n{report.text()}"


def wrong(options):
    """Each wrong answer violates the property named for it, and gets a hint. If a run contradicts it, that run is drawn."""
    for n in exercises(options):
        drawn = False
        for i, mistake in enumerate(solutions.module(options.lab).WRONG[n][:1 if options.sample else None]):
            variant = at_level((5 * n + options.lab + 7 * i) % variants.LEVELS)
            cell = solutions.source(n, mistake.answer(solutions.given(options.lab, variant, n)))
            report = labs.grade(labs.assigned(options.lab, variant), n, evaluated(cell, n), HIDDEN)
            if mistake.property not in report.failed() or "the answer can be checked" in report.failed() or not report.hints:
                yield f"level {variant}: this answer ({mistake.why}) must violate {mistake.property!r}: {cell}\n{report.text()}"
            if report.diagram and len(report.diagram["source"]) > DIAGRAM_BYTES:
                yield f"exercise {n}: the diagram for {cell} has {len(report.diagram['source'])} bytes; give it a smaller window"
            drawn = drawn or bool(report.diagram)
        if not drawn:
            yield f"exercise {n}: no wrong answer gets a diagram"


def hints(options):
    """Each part that a hint names is a requirement, and a wrong answer gets no hint for a part that it has right."""
    for n in exercises(options):
        level = (5 * n + options.lab) % variants.LEVELS
        checks = labs.assigned(options.lab, level)
        tied = [hint for hint in function(options.lab, level, n).hints if isinstance(hint, labs.Hint)]
        if not tied:
            continue
        requirements = labs.grade(checks, n, evaluated(solutions.reference(options.lab, level, n), n), HIDDEN).lines
        for part in (part for hint in tied for part in hint.parts):
            if not any(part in name for name in requirements):
                yield f"exercise {n}: a hint is for {part!r}, but the requirements are {list(requirements)}"
        for mistake in solutions.module(options.lab).WRONG[n][:1 if options.sample else None]:
            cell = solutions.source(n, mistake.answer(solutions.given(options.lab, level, n)))
            report = labs.grade(checks, n, evaluated(cell, n), HIDDEN)
            helps = [hint for hint in tied if any(part in name for part in hint.parts for name in report.failed())]
            if not set(helps) <= set(report.hints) or helps and report.hints[0] in set(tied) - set(helps):
                yield f"exercise {n}: {cell} fails {report.failed()}, but gets the hints {report.hints}"


class Commands(labs.Report):
    """Collects the commands of the runs that a check looks at."""

    def __init__(self):
        super().__init__(0, "")
        self.commands = set()

    def always(self, name, holds, run=None, *arguments, **options):
        self.commands.add("" if run is None else run.replay)

    sometimes = always


@functools.cache
def commands(lab, level, n):
    report = Commands()
    function(lab, level, n)(evaluated(solutions.reference(lab, level, n), n), report, HIDDEN)
    return report.commands


def with_floats(answer):
    """Return an answer with NumPy floats in place of its whole numbers."""
    if isinstance(answer, dict):
        return {with_floats(key): with_floats(value) for key, value in answer.items()}
    if isinstance(answer, (list, tuple, set)):
        return type(answer)(map(with_floats, answer))
    return numpy.float64(answer) if labs.whole(answer) else answer


def discreet(options):
    """No wrong answer gets the command of a run that confirms this student's right answer. Whole numbers may be floats."""
    if options.sample and options.lab not in (9, 10):
        return
    for n in exercises(options):
        level = (5 * n + options.lab) % variants.LEVELS
        checks = labs.assigned(options.lab, level)
        right = evaluated(solutions.reference(options.lab, level, n), n)
        if not (report := labs.grade(checks, n, with_floats(right), HIDDEN)).passed:
            yield f"level {level}, with floats: {report.text()}"
        for mistake in solutions.module(options.lab).WRONG[n][:1 if options.sample else None]:
            cell = solutions.source(n, mistake.answer(solutions.given(options.lab, level, n)))
            for line in labs.grade(checks, n, evaluated(cell, n), HIDDEN).data()["lines"]:
                confirms = line["replay"] and line["replay"] in commands(options.lab, level, n)
                if confirms and function(options.lab, level, n).given and not any(
                        line["replay"] in commands(options.lab, (level + step) % variants.LEVELS, n) for step in (1, 2, 3)):
                    yield f"exercise {n}, level {level}: {cell} gets {line['replay']}; mark the exercise as a prediction, or use an Example"


def copied(options):
    """For 50 students, the next student's answers score less than 40 %."""
    course = variants.Course("test")
    course.students.update({course.hash(f"student {student}"): place for place, student in enumerate(STUDENTS)})
    chosen = [course.variant(options.lab, student) for student in STUDENTS[:2 if options.sample else None]]
    shares = []
    for own, other in zip(chosen, chosen[1:] + ([] if options.sample else chosen[:1])):
        points = {n: function(options.lab, own, n).points for n in exercises(options)}
        passed = [n for n in points if passes(function(options.lab, own, n), n, solutions.reference(options.lab, other, n))]
        shares.append(sum(points[n] for n in passed) / sum(points.values()))
        if shares[-1] >= 0.4 and any(variants.level(own, n) != variants.level(other, n) for n in passed):
            levels = {n: (variants.level(other, n), variants.level(own, n)) for n in passed}
            yield f"copied answers score {shares[-1]:.0%}; by exercise, the levels (made for, checked at) are {levels}"
    print(f"lab {options.lab}: copied answers score {sum(shares) / len(shares):.0%} on average, and at most {max(shares):.0%}")


def released(options):
    """Version 1 of the lab accepts its solutions, and rejects its wrong answers."""
    solved, module = solutions.module(options.lab), grade.checks(options.lab)
    if not hasattr(solved, "CELLS"):
        return
    first = labs.assigned(options.lab, None)
    for n in labs.exercises(first):
        if not (report := labs.grade(first, n, grade.answer(solved.CELLS[f"exercise-{n}"], n, module), HIDDEN)).passed:
            yield f"version 1: {report.text()}"
        for cell, _, why in [] if options.sample else solved.MUTANTS[n]:
            if labs.grade(first, n, grade.answer(cell, n, module)).passed:
                yield f"version 1, exercise {n}: a wrong answer passes ({why})"


TESTS = {test.__name__: test for test in (form, references, wrong, hints, discreet, copied, released)}


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("lab", type=int)
    parser.add_argument("tests", nargs="*")
    parser.add_argument("--sample", action="store_true")
    parser.add_argument("--only", type=int)
    options, failed = parser.parse_intermixed_args(), False
    solutions.reference = functools.cache(solutions.reference)
    with simulator.installed():  # for its cache
        for name in options.tests or TESTS:
            began, worked = time.monotonic(), sum(os.times()[:4])
            problems = list(TESTS[name](options))
            failed = failed or bool(problems)
            took = f"{time.monotonic() - began:.1f} s, {sum(os.times()[:4]) - worked:.1f} CPU s"
            print(f"{'FAIL' if problems else 'ok':4}  lab {options.lab} {name} ({took})", *problems, sep="\n", flush=True)
    return int(failed)


if __name__ == "__main__":
    sys.exit(main())
