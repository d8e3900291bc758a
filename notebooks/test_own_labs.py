#!/usr/bin/env python3
"""Test an instructor's own labs from lab new to grading, outside the checkout. test_notebooks.py runs this file."""

import csv
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
import zipfile

import lightcone

HERE = pathlib.Path(__file__).resolve().parent
PAGE = (HERE.parent / "docs" / "howto" / "write-a-lab.md").read_text()


class Instructor(unittest.TestCase):
    """Works in an empty folder, with the command on the PATH."""

    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="my labs ")))
        (self.root / "bin").mkdir()
        (self.root / "bin" / "lightcone").symlink_to(lightcone.command())
        path = os.pathsep.join([str(self.root / "bin"), os.path.dirname(sys.executable), os.environ["PATH"]])
        self.env = {name: value for name, value in os.environ.items() if name not in ("LIGHTCONE", "PYTHONPATH")} | {"PATH": path}
        self.write("class.csv", "ada\ngrace\nmira\n")

    def shell(self, line, status=0):
        done = subprocess.run(line, shell=True, cwd=self.root, env=self.env, capture_output=True, text=True)
        output = done.stdout + done.stderr
        self.assertEqual(done.returncode, status, output)
        self.assertNotIn("Traceback", output)
        return output

    def read(self, name):
        return (self.root / name).read_text()

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def edit(self, name, old, new):
        self.assertIn(old, self.read(name))
        self.write(name, self.read(name).replace(old, new))

    def scores(self, out):
        with (self.root / out / "scores.csv").open() as scores:
            return {row["name"]: row["points"] for row in csv.DictReader(scores)}

    def refused(self, labs, expected):
        """Pack some labs, and check that each pattern matches a line of the errors."""
        output = self.shell(f"lightcone lab pack course --lab {labs}", status=2)
        for pattern in expected:
            self.assertRegex(output, f"(?m)^{pattern}")
        self.assertFalse((self.root / "course").exists())


class Notebooks(Instructor):
    def test_the_page(self):
        new, _, pack, grade = re.search(r"(?s)```console\n(.*?)\n```", PAGE)[1].splitlines()
        self.shell(new)
        self.edit("timeouts/checks/lab20.py", "    timeout = want", "    print('a check may print')\n    timeout = want")
        self.assertIn("wrong answers that fail: 2", self.shell(pack.replace(",./flood", "") + " --no-gradescope"))

        # A student has neither the checks nor the solutions as files, and can still check an answer.
        self.assertEqual([file.name for file in (self.root / "course/student").rglob("lab20*")], ["lab20.yaml"])
        self.write("course/student/notebooks/attempt.py", """from labs import Lab
lab = Lab(20, student="ada")
for extra in (40, 80):
    lab.check(1, lab.given(1).interval + extra)
    print("passed:", lab.reports[1].passed)""")
        self.assertEqual(re.findall(r"passed: (\w+)", self.shell("python3 course/student/notebooks/attempt.py")), ["False", "True"])

        for student in ("ada", "grace"):
            solved = self.shell(f"python3 course/teacher/notebooks/solve.py 20 {student}").strip()
            self.write(f"submissions/{student}.ipynb", self.read(solved))
        self.write("submissions/grace.ipynb", re.sub(r"answer_1 = \d+", "answer_1 = 50", self.read("submissions/grace.ipynb")))
        self.write("submissions/mira.ipynb", self.read("submissions/ada.ipynb")[:200])
        self.shell(grade)
        self.assertEqual(self.scores("grades"), {"ada": "5", "grace": "0", "mira": "0"})
        self.assertIn("data:image/svg", self.read("grades/feedback/grace.html"))

        # The folder takes precedence over the packed copy, and no saved result survives a change to it.
        self.edit("timeouts/checks/lab20.py", "points=5", "points=7")
        self.shell(f"{grade} --lab ./timeouts")
        self.assertEqual(self.scores("grades")["ada"], "7")

    def test_a_solved_notebook_with_only_a_check(self):
        shutil.copytree(HERE / "testdata" / "own-lab", self.root / "mine")
        (self.root / "mine/lab13.py.txt").rename(self.root / "mine/lab13.py")
        self.shell("lightcone lab pack course --lab mine --roster class.csv --no-gradescope")
        blank = self.read("course/student/notebooks/13-mine.ipynb")
        self.assertNotRegex(blank, "= 300|mira")
        self.write("in/mira.ipynb", self.read("mine/13-mine.ipynb"))
        self.write("in/ada.ipynb", blank)
        self.shell("lightcone lab grade in --course course/teacher/course.json --out grades")
        self.assertEqual(self.scores("grades"), {"ada": "0", "mira": "5"})

    def broken(self, mistakes):
        """Write a lab for each mistake, with one set of parameters so that it is quick, and check that one pack reports them all."""
        for number, (file, old, new, _) in enumerate(mistakes, 21):
            self.shell(f"lightcone lab new l{number} --number {number}")
            checks = f"l{number}/checks/lab{number}.py"
            if "LEVELS" not in old + new and "{interval}" not in old:
                self.write(checks, re.sub(r"(?s), levels=LEVELS,.*?\)\n", ")\n", self.read(checks)).replace(": int)", ": int = 100)"))
                self.edit(f"l{number}/solutions/lab{number}.py", "given.interval", "100")
            name = f"l{number}/{number}-l{number}.ipynb" if file == "notebook" else f"l{number}/{file}/lab{number}.*"
            self.edit(next(self.root.glob(name)), old, new)
        self.refused(",".join(f"l{n}" for n, _ in enumerate(mistakes, 21)), [f"l{n}/{m[3]}" for n, m in enumerate(mistakes, 21)])

    def test_mistakes_in_the_files(self):
        self.broken([
            ("checks", "HINTS = [", "HINTS = = [", r"checks/lab\d+.py:11: invalid syntax; correct"),
            ("checks", "import lightcone", "import lightcon", r"checks/lab\d+.py:5: ModuleNotFoundError"),
            ("checks", "def exercise_1", "def exercise_one", r"checks/.* name their functions exercise_1"),
            ("checks", "levels=LEVELS", "levels=LEVELS[:3]", r"checks/lab\d+.py:17: exercise_1 has levels that are not a list of 17"),
            ("checks", "**{interval}", "**{period}", r"checks/.* a task that cannot be filled in .* use only {interval}"),
            ("checks", "seeds: range", "seeds: range, nodes: int", r"checks/.* declare it with \(answer, report, seeds\)"),
            ("checks", "points=5", "points='5'", r"checks/.* a whole number from 1"),
            ("checks", "import lightcone", "import solutions, lightcone", r"checks/.* the checks import the solutions"),
            ("notebook", "lab.task(1)", "from support import lab04", r".*ipynb: cell 6 imports support/lab04.py"),
            ("solutions", "def answer_1", "def answer", r"solutions/.* add a function answer_1\(given\)"),
            ("solutions", "    1: [", "    2: [", r"solutions/.* WRONG has another form"),
            ("notebook", '"cells": [', '"cells": ', r".*ipynb: the file is not a Jupyter notebook"),
            ("notebook", "lab.task(1)", "lab.task(1", r".*ipynb: cell 6: SyntaxError"),
            ("notebook", "answer_1 = ...", "answer = ...", r".*ipynb: no cell defines answer_1"),
            ("notebook", "lab.check(1", "lab.check(2", r".*ipynb: no cell checks exercise 1"),
            ("notebook", "lab = Lab(", "lab = Lab(9", r".*ipynb: cell 4 names another lab"),
        ])

    def test_mistakes_that_runs_show(self):
        self.broken([
            ("solutions", "100 + 80", "100 + 30", r"solutions/.* the solution of exercise 1 fails.*\n.*\n +NOT MET +n1 is never suspected"),
            ("solutions", "100 + 80", "given.period", r"solutions/lab\d+.py:10: there is no parameter 'period'; use one of"),
            ("solutions", "100 + 40", "100 + 81", r"solutions/.* the wrong answer 'adds the mean delay, not the longest' does not violate"),
            ("checks", 'value("mistakes") == 0', 'value("errors") == 0', r"checks/lab\d+.py:\d+: KeyError: .*'errors', .*'mistakes'"),
            ("scenarios", "duration:", "durration:", r"checks/lab\d+.py:\d+: the command refuses this run.*\n.*l25/scenarios/lab25.yaml:5"),
            ("notebook", "answer_1 = ...", "answer_1 = 180", r".*ipynb: exercise 1 passes as it is handed out"),
            ("notebook", "run.value(", "run.valu(", r".*ipynb: cell 2 .*AttributeError"),
            ("solutions", "100 + 80", "lambda: 1", r"solutions/.* answer_1 returns a function; .*solutions.Code"),
        ])


class Cells(unittest.TestCase):
    def test_a_given_cell_may_assemble_the_answer(self):
        from grading.cells import Cell, plans

        for edited, want in ((True, [0, 1]), (False, [])):
            timeout = Cell(0, None, binds={"timeout"}, given=not edited)
            answer = Cell(1, None, needs={"timeout"}, binds={"answer_1"}, given=True)
            self.assertEqual(plans([timeout, answer], 1, set()), [(want, False)])

    def test_a_forgotten_trial_is_not_blank(self):
        from grading.draft import is_blank

        self.assertTrue(is_blank("answer_1 = ...  # in ms"))
        self.assertFalse(is_blank("answer_1 = ...\nanswer_1 = 280"))


class GoLabs(Instructor):
    def setUp(self):
        super().setUp()
        self.shell("lightcone lab new flood --go")

    def test_from_new_to_gradescope(self):
        self.assertIn("wrong answers that fail: 1", self.shell("lightcone lab pack course --lab ./flood --roster class.csv"))
        self.assertEqual([file.parent.name for file in (self.root / "course/student").rglob("flood.go")], ["flood"])
        self.assertIn('"every node learns the value"', self.shell("cd course/student/notebooks/flood && go test -trimpath -vet=off", 1))
        solution = self.read("flood/solutions/flood/flood.go")
        self.write("in/ada.go", solution)
        self.write("in/grace.go", self.read("flood/solutions/flood/_wrong/sends-once.go"))
        self.write("in/mira.go", solution[:-10])
        shutil.rmtree(self.root / "flood")
        self.shell("lightcone lab grade in --course course/teacher/course.json --out grades")
        self.assertEqual(self.scores("grades"), {"ada": "100", "grace": "40", "mira": "0"})

        with zipfile.ZipFile(self.root / "course/teacher/gradescope.zip") as bundle:
            bundle.extractall(self.root / "auto/source")
        self.write("auto/submission/flood.go", solution)
        self.write("auto/submission_metadata.json", json.dumps({"users": [{"email": "ada"}]}))
        self.shell("cd auto && chmod +x source/lightcone && cp source/run_autograder . && bash run_autograder")
        self.assertEqual(json.loads(self.read("auto/results/results.json"))["score"], 100)

    def test_a_hunt_keeps_its_budget(self):
        """The hand-in fails only in a long run, and those begin at seed 40."""
        self.shell("lightcone lab new ids --go && rm -r ids/solutions/ids/_wrong")
        places = {"ids_test": "ids/ids/ids_test.go", "blank": "ids/ids/ids.go", "solution": "ids/solutions/ids/ids.go", "handin": "in/a.go"}
        for name, place in places.items():
            self.write(place, (HERE / f"testdata/hunt-in-own-lab/{name}.go.txt").read_text())
        self.shell("lightcone lab pack course --lab ./ids --no-gradescope")
        for seeds in "1..20", "1..30":
            self.shell(f"lightcone lab grade in --course course/teacher/course.json --out grades --seeds {seeds}")
            self.assertEqual(self.scores("grades"), {"a": "40"})

    def test_a_released_course_keeps_its_grades(self):
        """Version 0.12.0 packed this course and gave these grades. The solution would not survive slow writes."""
        for name in "solution", "handin":
            self.write(f"in/{name}.go", (HERE / f"testdata/hunt-in-own-lab/{name}.go.txt").read_text())
        self.write("released.json", (HERE / "testdata/0.12.0/course.json").read_text())
        self.shell("lightcone lab pack again --course released.json --lab ids --no-gradescope")
        for course in "released.json", "again/teacher/course.json":
            self.shell(f"lightcone lab grade in --course {course} --out grades")
            self.assertEqual(self.scores("grades"), {"solution": "100", "handin": "40"})

    def test_a_test_without_points(self):
        self.edit("flood/flood/flood_test.go", "// TestLoss is", "// TestLost is")
        self.refused("flood", ["flood/flood/flood_test.go: TestLoss needs its points", "flood/flood/flood_test.go: .* TestLost, but"])

    def test_mistakes_that_runs_show(self):
        solution, wrong = self.read("flood/solutions/flood/flood.go"), self.read("flood/solutions/flood/_wrong/sends-once.go")
        self.write("flood/flood/flood.go", wrong.replace('import "', 'import _ "os"\nimport "'))
        self.write("flood/solutions/flood/flood.go", wrong)
        self.write("flood/solutions/flood/_wrong/sends-once.go", "// TestLoss must fail: it does not.\n\n" + solution)
        self.write("flood/solutions/flood/_wrong/typo.go", wrong.replace("Broadcast", "Brodcast"))
        self.refused("flood", [
            "flood/flood/flood.go: the package imports os",
            "flood/flood/flood.go: TestReliable passes as the lab is handed out",
            "flood/solutions/flood/flood.go: the solution fails TestLoss",
            "flood/solutions/flood/_wrong/sends-once.go: this wrong answer passes TestLoss",
            "flood/solutions/flood/_wrong/typo.go: the grader does not accept this",
        ])


if __name__ == "__main__":
    unittest.main()
