#!/usr/bin/env python3
"""Check the notebooks: as they are committed, executed untouched, executed with the solutions, and their exercises.

    python3 notebooks/test_notebooks.py [--sample] [LAB ...]

Of each lab: the file is clean; untouched it passes no exercise and with the solutions all; and test_exercises.py passes.
Each execution takes less than two minutes, and each of its links to the page holds the run of the picture above it.
--sample executes only a few notebooks, and runs the sample of test_exercises.py.
"""

import base64
import concurrent.futures
import html.parser
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time
import urllib.parse
import zlib

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE))

import grade
import labs
import lightcone
import opening
import solutions
from labkit import variants

NBCONVERT = pathlib.Path(sys.executable).with_name("jupyter-nbconvert")  # whatever other Python comes first on PATH
STUDENT = "ada"
SECONDS, LINES, OUTPUT = 120, 25, 200_000  # of an execution; of a cell; bytes of an output
COURSE = "https://course.example/page/"  # a copy of the page; nothing is fetched from there
SAMPLE = ["--sample"] if "--sample" in sys.argv else []


def notebooks():
    """The notebooks by number."""
    return {int(file.name[:2]): file for file in sorted(HERE.glob("[0-9][0-9]-*.ipynb"))}


def canonical(notebook):
    return json.dumps(notebook, indent=1, sort_keys=True, ensure_ascii=False) + "\n"


def clean(file):
    """What is wrong with a notebook as a file."""
    text = file.read_text()
    notebook = json.loads(text)
    if canonical(notebook) != text:
        yield "it is not in canonical form: run notebooks/clean.py"
    front = notebook["metadata"].get("lightcone", {})
    for key in ("lab", "title", "version", "minutes", "prerequisites", "seeds", "points"):
        if key not in front:
            yield f"its front matter lacks {key}"
    for cell in notebook["cells"]:
        if cell["id"] == opening.CELL:
            if cell["outputs"] != opening.outputs("".join(cell["source"])):
                yield "its opening diagram is missing or out of date: run notebooks/clean.py"
        elif cell.get("outputs") or cell.get("execution_count"):
            yield f"cell {cell['id']} has outputs: run notebooks/clean.py"
        if len(cell["source"]) > LINES:
            yield f"cell {cell['id']} has {len(cell['source'])} lines, want at most {LINES}"
    module = grade.checks(front["lab"])
    numbers = labs.exercises(module)
    if sorted(grade.cells(notebook)) != numbers:
        yield f"it has the exercises {sorted(grade.cells(notebook))}, and checks has {numbers}"
    if front["points"] != sum(getattr(module, f"exercise_{n}").points for n in numbers):
        yield f"its front matter says {front['points']} points, and checks otherwise"
    row = f"{front['minutes']} | {', '.join(map(str, front['prerequisites'])) or 'none'} | {front['points']} |"
    syllabus = (HERE / "syllabus.md").read_text()
    if not any(f"({file.name}) | {front['title']} |" in line and line.endswith(row) for line in syllabus.splitlines()):
        yield "its row in syllabus.md differs from its front matter"
    if any(syllabus.index(f"[{needed}](") > syllabus.index(file.name) for needed in front["prerequisites"]):
        yield "syllabus.md lists it before one of its prerequisites"
    code = [c["id"] for c in notebook["cells"] if c["cell_type"] == "code"]
    if code[0] != "run-zero":
        yield f"its first cell of code is {code[0]}, want run-zero"
    sources = {c["id"]: "".join(c["source"]) for c in notebook["cells"] if c["cell_type"] == "code"}
    if sources.get("student") != solutions.student_cell(front["lab"], "")["student"]:
        yield "it lacks the cell for the student's id"
    yield from (f"cell {name} imports the checks or plots; use support/" for name, s in sources.items() if "checks " in s or "lc.axes" in s)


class Images(html.parser.HTMLParser):
    """Collects the descriptions of images, the links, and what would be fetched."""

    def __init__(self):
        super().__init__()
        self.alts, self.links, self.outside = [], [], []

    def handle_starttag(self, tag, attributes):
        attributes = dict(attributes)
        if tag == "img":
            self.alts.append(attributes.get("alt") or "")
        if tag == "a":
            self.links.append(attributes.pop("href"))
        for name in ("src", "href"):
            if not attributes.get(name, "data:").startswith("data:"):
                self.outside.append(attributes[name])


def packed(number, directory):
    """Write a course with one lab, and return its student folder's notebooks and the course."""
    lightcone.call("lab", "pack", directory, "--lab", number, "--secret", "test", "--no-gradescope")
    folder = pathlib.Path(directory, "student", "notebooks")
    return folder, variants.Course.read(folder / variants.FILE)


def execute(file, solve=False, page=""):
    """The notebook executed in a student folder, solved or not, and how many seconds it took: by the clock or, on a busy machine, of work."""
    with tempfile.TemporaryDirectory() as directory:
        number = int(file.name[:2])
        folder, course = packed(number, directory)
        out = folder / file.name
        if solve:
            cells = solutions.student_cell(number, STUDENT) | solutions.cells(number, course.variant(number, STUDENT))
            out.write_text(canonical(solutions.filled(json.loads(out.read_text()), cells)))
        began, worked = time.monotonic(), work()
        done = subprocess.run(
            [NBCONVERT, "--to", "notebook", "--execute", "--inplace", "--ExecutePreprocessor.record_timing=False",
             f"--ExecutePreprocessor.timeout={SECONDS}", out],
            cwd=folder, env=os.environ | {"PYTHONPATH": "", "PYDEVD_DISABLE_FILE_VALIDATION": "1", "LIGHTCONE_PAGE": page},
            capture_output=True, text=True)
        if done.returncode:
            raise RuntimeError(done.stderr[-3000:])
        if os.environ.get("KEEP_NOTEBOOKS"):  # a folder for the executed notebooks, to look at them
            shutil.copy(out, os.environ["KEEP_NOTEBOOKS"])
        return json.loads(out.read_text()), min(time.monotonic() - began, work() - worked)


def work():
    """How many seconds of work the processes that this one started, and that are over, have done."""
    times = os.times()
    return times.children_user + times.children_system


def outputs(notebook):
    return [(cell["id"], output) for cell in notebook["cells"] for output in cell.get("outputs", [])]


def verdicts(notebook):
    """Which exercises pass: {exercise: bool}."""
    found = [output["data"][labs.CHECKED] for _, output in outputs(notebook) if labs.CHECKED in output.get("data", {})]
    return {report["exercise"]: report["passed"] for report in found}


def presentable(notebook, seconds):
    """What is wrong with what a notebook shows."""
    if seconds > SECONDS:
        yield f"it took {seconds:.0f} s, want at most {SECONDS}"
    images = Images()
    for cell, output in outputs(notebook):
        size = len(json.dumps(output))
        if size > OUTPUT:
            yield f"an output of cell {cell} has {size} bytes, want at most {OUTPUT}"
        if output.get("name") == "stderr":
            yield f"cell {cell} complains: {''.join(output['text'])[:200]}"
        images.feed("".join(output.get("data", {}).get("text/html", "")))
    if not images.alts or not all(len(alt) > 20 for alt in images.alts):
        yield f"an image has no description: {images.alts}"
    if images.outside:
        yield f"it refers to what is outside: {images.outside}"


def replayed(pairs):
    """The summary of the run that the fields of a link hold, by the command."""
    fields, overrides = dict(pairs), [f"--set={value}" for key, value in pairs if key == "set"]
    with tempfile.TemporaryDirectory() as directory:
        file = pathlib.Path(directory) / "linked.yaml"
        file.write_bytes(zlib.decompress(base64.urlsafe_b64decode(fields["yaml"] + "==")))
        return json.loads(lightcone.call("run", file, "--seed", fields["seed"], *overrides, "--out", file.with_name("run"), "--json", "--data-only"))


def linked(notebook, page):
    """What is wrong with the links under the pictures of runs."""
    shown = [(cell, "".join(output.get("data", {}).get("text/html", ""))) for cell, output in outputs(notebook)]
    pictures = [(cell, text) for cell, text in shown if "<figure>" in text and ", digest " in text]
    if not pictures:
        yield "it has no picture of a run"
    for cell, text in pictures:
        images = Images()
        images.feed(text)
        if [link.partition("#")[0] for link in images.links] != [page]:
            yield f"cell {cell} has the links {images.links}, want one to {page}"
            continue
        pairs = urllib.parse.parse_qsl(images.links[0].partition("#")[2])
        fields, run = dict(pairs), replayed(pairs)
        if run["digest"] != fields["digest"] or f"digest {run['digest']}" not in text:
            yield f"a link of cell {cell} runs to {run['digest']}, want its own digest, which is the picture's"
        if int(fields.get("at", 0)) > round(run["virtual_time"] * 1e9):
            yield f"a link of cell {cell} opens at {fields['at']} ns, after the end of its run"
        if ("lightcone serve" in text) != (page == lightcone.SERVED):
            yield f"cell {cell} must say how to start the page, unless the course has a copy"


def untouched(number, file):
    """Executed as it is, no exercise passes."""
    notebook, seconds = execute(file)
    passed = verdicts(notebook)
    yield from presentable(notebook, seconds)
    yield from linked(notebook, lightcone.SERVED)
    if sorted(passed) != labs.exercises(grade.checks(number)):
        yield f"it checks the exercises {sorted(passed)}"
    yield from (f"exercise {n} passes untouched" for n, ok in passed.items() if ok)
    if "locked until" not in json.dumps(notebook):
        yield "nothing is locked before it is predicted"


def solved(number, file):
    """Executed with the solutions, every exercise passes."""
    notebook, seconds = execute(file, True, COURSE)
    yield from linked(notebook, COURSE)
    yield from presentable(notebook, seconds)
    yield from (f"exercise {n} fails with its solution" for n, ok in verdicts(notebook).items() if not ok)
    if "locked until" in json.dumps(notebook):
        yield "something stays locked though all is predicted"


def exercises(number, _):
    """The references pass, and wrong and copied answers fail."""
    done = subprocess.run([sys.executable, HERE / "test_exercises.py", str(number), *SAMPLE], capture_output=True, text=True)
    if done.returncode:
        yield done.stdout + done.stderr


def misleading(number, file):
    """What misleads a student who reads a notebook without running it."""
    cells = json.loads(file.read_text())["cells"]
    text = "\n".join("".join(cell["source"]) for cell in cells)
    if number == 4:
        notes = lightcone.run("detector", {"params.timeout": "150ms"}).events("note", node=0)
        suspected, trusted = notes.loc[notes["t"] > 290e6, "t"].iloc[:2]  # the diagram starts at 290 ms
        late = str(round((trusted - suspected) / 1e6))
        if re.findall(r"(\d+) ms late", text) != [late, late]:
            yield f"its story and its caption must both say that the heartbeat is {late} ms late"
        if re.search(r"\b18[01]\b", text):
            yield "it shows the answer to the prediction safe"
    if number == 7:
        diagram = html.unescape("".join("".join(output["data"]["image/svg+xml"]) for _, output in outputs({"cells": cells})))
        if not re.search(r'violated: c3 read cart = "empty".*older than "book"', diagram):
            yield "its opening diagram does not mark the read of the empty cart"


def tidy(number, file):
    """The file is clean, and its text agrees with its opening diagram."""
    yield from clean(file)
    yield from misleading(number, file)


TESTS = [tidy, untouched, solved, exercises]
EXECUTED = {untouched: [12], solved: [3, 7, 10, 11]}  # by --sample


def one(test, number):
    """Run one test in this process, and print what is wrong."""
    problems = list(test(number, notebooks()[number]))
    print("\n".join(problems))
    return 1 if problems else 0


def main(arguments):
    if arguments and arguments[0] in {t.__name__ for t in TESTS}:  # test_notebooks.py solved 1: one test of one lab
        return one(next(t for t in TESTS if t.__name__ == arguments[0]), int(arguments[1]))
    numbers = [int(a) for a in arguments] or list(notebooks())
    try:
        os.environ["LIGHTCONE"] = lightcone.command()
    except lightcone.Refused as problem:
        print(problem, file=sys.stderr)
        return 1
    jobs = [(test, number) for number in numbers for test in TESTS if not SAMPLE or number in EXECUTED.get(test, numbers)]

    def run(job):
        began = time.monotonic()
        test, number = job
        # These measure the CPU time of their process's children, or patch a module, so each needs a process of its own.
        if test in EXECUTED or test is tidy:
            done = subprocess.run([sys.executable, __file__, test.__name__, str(number), *SAMPLE], capture_output=True, text=True)
            problems = [done.stdout + done.stderr] if done.returncode else []
        else:
            problems = list(test(number, notebooks()[number]))
        return job, problems, time.monotonic() - began

    failed = 0
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        others = {name: pool.submit(subprocess.run, [sys.executable, HERE / f"test_{name}.py"], capture_output=True, text=True)
                  for name in ([] if arguments else ["grading", "course", "faults", "matching", "own_labs"])}
        for (test, number), problems, seconds in pool.map(run, jobs):
            failed += bool(problems)
            print(f"{'FAIL' if problems else 'ok':4}  {notebooks()[number].stem:32} {seconds:5.1f} s  {test.__doc__}", flush=True)
            if problems:
                print("\n".join(problems), flush=True)
    for name, other in others.items():
        done = other.result()
        failed += done.returncode != 0
        print(f"FAIL  {name}\n{done.stdout}{done.stderr}" if done.returncode else f"ok    {name}")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main([a for a in sys.argv[1:] if a not in SAMPLE]))
