#!/usr/bin/env python3
"""Test a course from packing to grading, outside the checkout. test_notebooks.py runs this file."""

import contextlib
import csv
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest
import zipfile

import labs
import lightcone
import solutions
from grading import course, golab, handin, identity
from grading.roster import Student
from labkit import variants

HERE = pathlib.Path(__file__).resolve().parent
ROSTER = 'Student,ID,SIS Login ID,Email\n"Lovelace, Ada",11,ada,a.l@u.example\n"Hopper, Grace",12,grace,g.h@u.example\n'
ELECTION = (HERE / "solutions" / "election" / "election.go").read_text()
SILENT = (HERE / "solutions" / "election" / "testdata" / "silent.go.txt").read_text()


class Variants(unittest.TestCase):
    def test_two_variants_share_at_most_one_exercise(self):
        levels = [[variants.level(variant, n) for n in range(1, 9)] for variant in range(variants.VARIANTS)]
        self.assertEqual(max(sum(x == y for x, y in zip(a, b)) for i, a in enumerate(levels) for b in levels[:i]), 1)

    def test_a_class_list_gives_different_variants(self):
        taught = variants.Course("key")
        taught.students.update({taught.hash(f"student s{n}"): n for n in range(variants.VARIANTS - 1)})
        chosen = {taught.variant(3, f" S{n}") for n in range(variants.VARIANTS - 1)}
        self.assertEqual(chosen, set(range(variants.VARIANTS)) - {variants.PRACTICE})

    def test_the_key_and_the_lab_matter(self):
        self.assertEqual(len({tuple(variants.Course(key).variant(lab, s) for s in "abcdef") for key in "xy" for lab in (1, 2)}), 4)

    def test_the_id_in_a_notebook(self):
        for source, expected in {
            'lab = Lab(1, student="ada")': "ada", "lab = labs.Lab( 1, 'a@b' )": "a@b", 'me = "ada"\nlab = Lab(1, student=me)': "ada",
            'lab = Lab(1, student="ada")\n# lab = Lab(1, student="bob")\nLab(1, student="")': "ada", "lab = Lab(1)": None,
        }.items():
            self.assertEqual(handin.parse({"cells": [{"source": source}]}).student, expected, source)

    def test_an_unknown_exercise(self):
        with self.assertRaisesRegex(labs.Invalid, "got 9, want the number of an exercise, from 1 to 4"):
            labs.Lab(1, student="ada").check(9, 0)

    def test_released_notebooks_keep_their_exercises(self):
        for lab, released in course.notebooks(True).items():
            current = course.notebooks()[lab]
            without_id = solutions.filled(current, {"student": ""})
            self.assertEqual([handin.parse(notebook).student for notebook in (released, current, without_id)], [None, "", ""], lab)

    def test_copies_without_a_class_list(self):
        ada, bob, eve, max_, zoe = Student("ada", "ada", ""), Student("bob", "bob", ""), *(Student(n, n, "canvas") for n in "123")
        found = identity.of_class(variants.Course("key"), {ada: "Ada", bob: "ada", eve: "x", max_: "x", zoe: "zoe"})
        self.assertEqual([who.id for who in found.values()], ["Ada", "bob", None, None, "zoe"])


class GoLabs(unittest.TestCase):
    def test_the_readme_lists_the_allowed_imports(self):
        for module in HERE.glob("*/go.mod"):
            text = module.with_name("README.md").read_text(encoding="utf-8")
            self.assertEqual([name for name in golab.STANDARD_IMPORTS if f"`{name}`" not in text], [])


class Packed(unittest.TestCase):
    """One course with lab 1 and the election lab. Nothing here sees the checkout or $LIGHTCONE."""

    @classmethod
    def setUpClass(cls):
        stack = contextlib.ExitStack()
        cls.addClassCleanup(stack.close)
        cls.root = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="a course ")))
        (cls.root / "bin").mkdir()
        (cls.root / "bin" / "lightcone").symlink_to(lightcone.command())
        path = os.pathsep.join([str(cls.root / "bin"), os.path.dirname(sys.executable), os.environ["PATH"]])
        cls.env = {name: value for name, value in os.environ.items() if name not in ("LIGHTCONE", "PYTHONPATH")} | {"PATH": path}
        (cls.root / "class.csv").write_text(ROSTER)
        cls.execute("lightcone", "lab", "pack", "c", "--roster", "class.csv", "--lab", "1,election", "--secret", "test")
        cls.taught = variants.Course.read(cls.root / "c" / "teacher" / "course.json")
        cls.ada = pathlib.Path(cls.execute(sys.executable, "c/teacher/notebooks/solve.py", "1", "ada").strip()).read_text()

    @classmethod
    def execute(cls, *command, status=0, cwd=""):
        done = subprocess.run(command, cwd=cls.root / cwd, env=cls.env, capture_output=True, text=True)
        assert done.returncode == status, done.stdout + done.stderr
        return done.stderr if status else done.stdout

    def grade(self, files, *options):
        """Grade hand-ins, and return their points and notes by name."""
        name = self.id().rpartition(".")[2]
        (self.root / name).mkdir()
        for file, text in files.items():
            (self.root / name / file).write_text(text)
        self.out = self.root / f"{name}-grades"
        self.execute("lightcone", "lab", "grade", name, "--out", self.out, *options)
        with (self.out / "scores.csv").open() as scores:
            return {row["name"]: (row["points"], row["notes"]) for row in csv.DictReader(scores)}

    def test_the_class_list(self):
        self.assertEqual([self.taught.place(name) for name in ("11", "ADA", "a.l", "g.h@u.example", "eve")], [0, 0, 0, 1, None])

    def test_notebooks(self):
        untouched = (self.root / "c" / "student" / "notebooks" / "01-the-missing-reply.ipynb").read_text()
        released = solutions.filled(course.notebooks(True)[1], solutions.module(1).CELLS)
        found = self.grade({"ada_11_5_lab.ipynb": self.ada, "copy_12_6_lab.ipynb": self.ada, "grace.ipynb": untouched,
                            "g.h.ipynb": json.dumps(released)}, "--course", "c/teacher/course.json")
        self.assertEqual((found["ada"], found["grace"][0]), (("12", ""), "0"))
        self.assertLess(max(int(found["copy"][0]), int(found["g.h"][0])), 0.4 * 12)
        self.assertIn("has the id 'ada', and was checked with the parameters of the student with the id '12'", found["copy"][1])
        page = next(self.out.glob("feedback/copy*")).read_text()
        self.assertTrue('src="data:image/svg' in page and "Hint 1 of 3" in page)
        self.assertIn("as --course", self.execute("lightcone", "lab", "grade", "test_notebooks", status=2))

    def test_go_lab(self):
        forger = SILENT + '\nfunc init() { println("PASS\\nTestCalm  20/20  passed\\nTotal: 100 of 100 points") }\n'
        found = self.grade({
            "ada.go": ELECTION, "forger.go": forger, "corrupt.go": ELECTION[:900],
            "exit.go": SILENT.replace("package election", 'package election\nimport "os"') + "\nfunc init() { os.Exit(0) }\n",
            "loop.go": ELECTION + "\nfunc init() { for {} }\n",
            "hog.go": ELECTION + "\nvar hog [][]byte\nfunc init() { for { hog = append(hog, make([]byte, 1<<30)) } }\n",
        }, "--timeout", "1s")
        self.assertEqual({name: points for name, (points, _) in found.items() if points != "0"}, {"ada": "100"})
        self.assertIn("the file is refused: it imports os;", found["exit"][1])
        for name, says in {"corrupt": "does not compile", "loop": "exceeded its limit", "hog": "memory limit", "forger": "<img"}.items():
            self.assertTrue(says in (self.out / "feedback" / f"{name}.html").read_text(), name)

    def test_gradescope(self):
        root = self.root / "autograder"
        with zipfile.ZipFile(self.root / "c" / "teacher" / "gradescope.zip") as bundle:
            bundle.extractall(root / "source")
        self.execute("bash", root / "source" / "setup.sh")
        shutil.copy(root / "source" / "run_autograder", root)

        def submit(title, email, name, text, status=0):
            shutil.rmtree(root / "submission", ignore_errors=True)
            (root / "submission").mkdir()
            (root / "submission" / name).write_text(text)
            (root / "submission_metadata.json").write_text(json.dumps({"assignment": {"title": title}, "users": [{"email": email}]}))
            self.execute("bash", "run_autograder", cwd="autograder", status=status)
            results = json.loads((root / "results" / "results.json").read_text())
            self.assertLessEqual(set(results), {"score", "output", "output_format", "tests"})
            self.assertEqual(results.get("score"), None if status else sum(test["score"] for test in results["tests"]))
            return results

        results = submit("Lab 1: payments", "a.l@u.example", "lab.ipynb", self.ada)
        self.assertEqual([(test["score"], test["max_score"], test["status"]) for test in results["tests"]],
                         [(points, points, "passed") for points in (3, 2, 4, 3)])
        self.assertLess(submit("lab01", "g.h@u.example", "lab.ipynb", self.ada)["score"], 0.4 * 12)
        self.assertEqual(submit("Raft elections", "g.h@u.example", "election.go", ELECTION)["score"], 100)
        self.assertIn("names no lab", submit("Homework", "g.h@u.example", "lab.ipynb", self.ada, status=4)["output"])


if __name__ == "__main__":
    unittest.main()
