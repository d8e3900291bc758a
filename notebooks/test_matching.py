#!/usr/bin/env python3
"""Test what a student folder gives away, and whose parameters a hand-in gets. test_notebooks.py runs this file.

testdata/lab9.ipynb has the right answers for zmueller under the secret s3. Version 0.3.0 packed testdata/0.3.0 from moodle.csv.
Version 0.8.0 packed testdata/0.8.0, and solved its lab 13 for ada.
Version 0.9.0 did the same for testdata/0.9.0, whose notebooks keep only their code. Its own lab 20 asks for the digests of two runs.
"""

import csv
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import types
import unicodedata
import unittest

import labs
import lightcone
import solutions
from grading import handin, identity, machine, notebook, roster
from grading.course import notebooks as current_notebooks
from labkit import variants

DATA = pathlib.Path(__file__).resolve().parent / "testdata"
NOTEBOOK = (DATA / "lab9.ipynb").read_text()
EXPLAIN = next("".join(cell["source"]) for cell in current_notebooks()[9]["cells"] if cell["id"] == "explain")
WITHOUT_REPORTS = types.SimpleNamespace(reports=lambda *_: [])  # a checker that runs nothing


class Matching(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.dir = pathlib.Path(folder.name)

    def execute(self, *command, status=0, cwd=""):
        path = os.path.dirname(sys.executable) + os.pathsep + os.environ["PATH"]
        env = os.environ | {"PATH": path, "LIGHTCONE": lightcone.command()}
        done = subprocess.run(command, cwd=self.dir / cwd, env=env, capture_output=True, text=True)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def pack(self, *options, name="c"):
        self.execute(lightcone.command(), "lab", "pack", name, "--lab", "9", "--no-gradescope", *options)
        return variants.Course.read(self.dir / name / "teacher" / "course.json")

    def write(self, name, text):
        (self.dir / name).parent.mkdir(parents=True, exist_ok=True)
        (self.dir / name).write_text(text, encoding="utf-8")

    def test_a_student_folder_checks_but_does_not_solve(self):
        self.pack("--secret", "s3", "--roster", DATA / "canvas.csv")
        script = ("import labs; lab = labs.Lab(9, 'zmueller'); import json; "
                  "print(json.dumps([lab._checker.check(n, a, range(1, 21)) for n, a in [(2, 172), (2, 320), (4, 27.0)]]))")
        wrong, right, whole = json.loads(self.execute(sys.executable, "-c", script, cwd="c/student/notebooks"))
        self.assertEqual([report["passed"] for report in (wrong, right, whole)], [False, True, True])
        (command,) = [line["replay"] for line in wrong["lines"] if line["replay"]]
        self.assertNotRegex(self.execute("sh", "-c", command.replace("lightcone", '"$LIGHTCONE"', 1), cwd="c/student"), r"\b320\b")
        self.pack(name="x")
        shutil.copy(self.dir / "c/student/notebooks/course.json", self.dir / "x/teacher/notebooks")
        self.assertIn("from a student folder", self.execute(sys.executable, "x/teacher/notebooks/solve.py", "9", "zmueller", status=1))

    def test_gradescope_with_an_unlisted_address(self):
        self.pack("--secret", "s3", "--roster", DATA / "canvas.csv")
        self.write("a/submission/lab9.ipynb", NOTEBOOK)
        self.write("a/submission_metadata.json", json.dumps({"users": [{"email": "zoe.mueller@uni.example", "name": "Zoë Müller"}]}))
        self.execute(lightcone.command(), "lab", "grade", "a", "--gradescope", "--course", "c/teacher/course.json")
        self.assertEqual(json.loads((self.dir / "a/results/results.json").read_text())["score"], 14)

    def test_a_released_course(self):
        released = variants.Course.read(DATA / "0.3.0" / "course.json")
        later = self.pack("--course", DATA / "0.3.0" / "course.json")
        handed_out = variants.Course.read(self.dir / "c/student/notebooks/course.json")
        for student in ("zmueller", "Siobhán O'Brien", "unlisted", "x" * 200):
            self.assertEqual(len({course.variant(9, student) for course in (released, later, handed_out)}), 1)
        for name in ("Zoë Müller_1", "Siobhán OBrien_2", "Eve Late_3", "Eve Later_4"):
            self.write(f"in/{name}_assignsubmission_file/lab9.ipynb", NOTEBOOK)
        self.execute(lightcone.command(), "lab", "grade", "in", "--course", DATA / "0.3.0" / "course.json", "--out", "g",
                     "--match", "4=zmueller")
        rows = {row["id"]: row for row in csv.DictReader((self.dir / "g/scores.csv").read_text(encoding="utf-8").splitlines())}
        self.assertEqual([rows[number]["points"] for number in "134"], ["14", "", "14"])
        self.assertEqual(released.place(rows["2"]["checked as"]), released.place("sobrien"))
        self.assertLess(int(rows["2"]["points"]), 0.4 * 14)

    def test_released_answers_on_failure_models_keep_their_marks(self) -> None:
        released = DATA / "0.8.0"
        self.write("in/ada.ipynb", (released / "lab13.ipynb").read_text().replace("*(your words)*", "Mine."))
        self.execute(lightcone.command(), "lab", "grade", "in", "--course", released / "course.json", "--out", "g")
        (row,) = csv.DictReader((self.dir / "g/scores.csv").read_text(encoding="utf-8").splitlines())
        self.assertEqual(row["points"], "15")
        written = json.loads((self.dir / "g/results/ada.json").read_text())["written"]
        self.assertEqual([entry["answer"] for entry in written], ["Mine."] * 3)
        self.assertIn("survives lies, and not omissions", written[0]["question"])

    def released_points(self, text: str) -> str:
        """Grade a notebook as ada's hand-in for the course of version 0.9.0."""
        self.write("in/ada.ipynb", text)
        shutil.rmtree(self.dir / "g", ignore_errors=True)
        self.execute(lightcone.command(), "lab", "grade", "in", "--course", DATA / "0.9.0" / "course.json", "--out", "g")
        (row,) = csv.DictReader((self.dir / "g/scores.csv").read_text(encoding="utf-8").splitlines())
        return row["points"]

    def test_released_answers_keep_their_marks_with_later_defaults(self) -> None:
        for lab, points in {"lab04": "13", "lab06": "11", "lab20": "5"}.items():
            with self.subTest(lab):
                self.assertEqual(self.released_points((DATA / "0.9.0" / f"{lab}.ipynb").read_text()), points)

    def test_a_students_code_runs_with_the_defaults_of_the_course(self) -> None:
        computed = "answer_1 = [lc.run('lab20', seed=2).digest, lc.run('primary-backup', {'duration': '2s'}, 2).digest]"
        text, replaced = re.subn(r"answer_1 = \[.*?\]", computed, (DATA / "0.9.0" / "lab20.ipynb").read_text())
        self.assertEqual(replaced, 1)
        self.assertEqual(self.released_points(text), "5")

    def test_only_a_released_student_folder_gets_a_warning(self) -> None:
        released = {"do": "check", "lab": 20, "variant": 0, "exercise": 1, "answer": "wrong", "seeds": [1, 20]}
        requests = "".join(json.dumps(request) + "\n" for request in (released, released | {"keeps_defaults": True}))
        command = [lightcone.command(), "lab", "check", "--python", sys.executable, "--course", DATA / "0.9.0" / "course.json"]
        replies = subprocess.run(command, input=requests, capture_output=True, text=True, check=True).stdout.splitlines()
        self.assertEqual(["may show other runs" in reply for reply in replies], [True, False])

    def test_a_notebook_of_another_course_is_held(self):
        self.pack("--roster", DATA / "canvas.csv")
        self.pack("--roster", DATA / "canvas.csv", name="other")
        self.write("in/zmueller.ipynb", next((self.dir / "other/student/notebooks").glob("09-*.ipynb")).read_text())
        self.execute(lightcone.command(), "lab", "grade", "in", "--course", "c/teacher/course.json", "--out", "g")
        (row,) = csv.DictReader((self.dir / "g/scores.csv").read_text(encoding="utf-8").splitlines())
        self.assertEqual(row["points"], "")
        self.assertIn("another course", row["notes"])

    def test_the_teacher_releases_a_notebook_of_another_course(self):
        course = self.pack("--roster", DATA / "canvas.csv")
        self.write("zmueller.ipynb", json.dumps(json.loads(NOTEBOOK) | {"metadata": {"lightcone": {"course": "another"}}}))
        lab = notebook.NotebookLab(9, course, WITHOUT_REPORTS)
        student = roster.identify("zmueller.ipynb", False)

        def grade(matches):
            return lab.grade([self.dir / "zmueller.ipynb"], identity.of_class(course, {student: "zmueller"}, matches)[student])

        self.assertIn("--match", grade({})["notes"][0])
        self.assertNotIn("held", grade({"zmueller": "zmueller"}))

    def test_a_read_error_is_not_a_zero(self):
        lab = notebook.NotebookLab(9, variants.Course(), WITHOUT_REPORTS)
        self.write("draft.ipynb", NOTEBOOK)
        for names in (["vanished.ipynb"], ["vanished.ipynb", "draft.ipynb"]):
            with self.assertRaises(machine.Fault, msg=names):
                lab.grade([self.dir / name for name in names], identity.Identity("zmueller"))

    def test_an_id_or_an_empty_cell_is_not_an_answer(self):
        opened = solutions.filled(current_notebooks()[9], solutions.student_cell(9, "zmueller"))
        self.write("opened.ipynb", json.dumps(opened | {"cells": [*opened["cells"], {"cell_type": "code", "source": ""}]}))
        self.write("solved.ipynb", NOTEBOOK)
        lab = notebook.NotebookLab(9, variants.Course(), WITHOUT_REPORTS)
        result = lab.grade([self.dir / "opened.ipynb", self.dir / "solved.ipynb"], identity.Identity("zmueller"))
        self.assertEqual(result["notebook"], "solved.ipynb")

    def test_the_option_for_a_mistyped_id_grades_what_the_student_solved(self):
        course = self.pack("--roster", DATA / "canvas.csv")
        student = roster.identify("müllerzoë_4101_5_a.ipynb", False)
        note = identity.of_class(course, {student: "zmuller"})[student].note
        hand_in, text = re.search(r"--match (\w+)=(\w+)", note).groups()
        self.assertEqual(identity.of_class(course, {student: "zmuller"}, {hand_in: text})[student].id, "zmuller")

    def test_an_honest_id_is_not_overruled(self):
        self.write("first.csv", "name,email\nAna García,ag1@u.example\nAna María García,ag2@u.example\nJo Smith,js@cs.example\n")
        self.write("later.csv", "name,email\nJay Sato,js@math.example\nAna García,ag3@u.example\n")
        first = self.pack("--roster", "first.csv")
        later = self.pack("--course", "c/teacher/course.json", "--roster", "later.csv", name="later")
        for course, student, claimed in [
            (first, roster.identify("Ana García_7_assignsubmission_file", True), "ag2"),  # Moodle omits her middle name
            (later, roster.identify("Jay Sato_7_assignsubmission_file", True), "js"),  # the newcomer's address starts alike
            (later, roster.on_gradescope([{"email": "ag3@u.example"}]), "Ana García"),
        ]:
            who = identity.of_class(course, {student: claimed})[student]
            self.assertIsNone(who.id, claimed)
            self.assertIn("--match " + shlex.quote(f"{student.id}={claimed}"), who.note)

    def gradebook(self, *options: str) -> list[tuple[str, str]]:
        """Grade the folder "in" for the course "c", and return each row's login and points."""
        self.execute(lightcone.command(), "lab", "grade", "in", "--course", "c/teacher/course.json", "--out", "g", *options)
        rows = list(csv.DictReader((self.dir / "g/gradebook.csv").read_text(encoding="utf-8").splitlines()))
        return [(row["SIS Login ID"], row["Lab 9"]) for row in rows[1:]]

    def test_a_grade_goes_to_the_submitter(self) -> None:
        self.write("class.csv", "Name,SID,Login\nAda,1001,ada\nBob,1002,bob\nCy,1003,cy\nDi,1004,di\n")
        self.pack("--roster", "class.csv")
        metadata = ""
        for n, claimed in enumerate(["1010", "1003", "cy", "di"], 1):
            metadata += f"submission_{n}:\n  :submitters:\n  - :sid: '100{n}'\n    :email: s{n}@u.example\n"
            self.write(f"in/submission_{n}/lab.ipynb", json.dumps({"cells": [{"source": f"lab = Lab(9, '{claimed}')"}]}))
        self.write("in/submission_metadata.yml", metadata)
        rows = self.gradebook("--lab", "9", "--match", "s1@u.example=1010", "--match", "s2@u.example=1003", "--match", "s4@u.example=di")
        self.assertEqual([login for login, _ in rows], ["1001", "1002", "cy", "di"])

    def test_an_anonymous_grade_goes_to_no_doubtful_login(self) -> None:
        course = self.pack("--roster", DATA / "canvas.csv")
        ids = ["zmueller", "mistyped", "sobrien", "sobrien"]
        found = {roster.identify(f"anon_aaaa{n}_5_a.ipynb", False): identity.Identity(text) for n, text in enumerate(ids)}
        self.assertEqual([identity.login(course, found, student) for student in found], ["zmueller", "", "", ""])

    def test_every_file_gets_a_row(self) -> None:
        self.pack("--secret", "s3", "--roster", DATA / "canvas.csv")
        for name in ("a.b.pdf", "bob.zip", "cy.tar.gz", "zmueller.ipynb.json", "zmueller.pdf"):
            self.write(f"in/{name}", NOTEBOOK)
        self.assertEqual(self.gradebook(), [("a.b", ""), ("bob", ""), ("cy", ""), ("zmueller", "14")])

    def test_a_matched_mailbox_is_not_another_students_login(self) -> None:
        self.write("class.csv", "name,login,email\nJo Smith,js,jo@cs.example\nJay Sato,jsato,js@math.example\n")
        course = self.pack("--roster", "class.csv")
        student = roster.on_gradescope([{"name": "Jay Sato", "email": "js@math.example"}])
        found = identity.of_class(course, {student: "js"}, {"js@math.example": "js"})
        self.assertEqual(identity.login(course, found, student), "js@math.example")

    def test_a_stray_file_does_not_make_a_notebook_a_copy(self) -> None:
        self.write("in/zmueller.zip", "")
        self.write("in/zmueller_lab9.ipynb", NOTEBOOK)
        self.pack("--secret", "s3", "--roster", DATA / "canvas.csv")
        self.assertEqual(self.gradebook(), [("zmueller", ""), ("zmueller_lab9", "14")])
        shutil.rmtree(self.dir / "c")
        self.pack("--secret", "s3")
        self.gradebook()
        self.assertEqual(json.loads((self.dir / "g/results/zmueller_lab9.json").read_text())["checked_as"], "zmueller")

    def test_a_stray_file_can_be_removed_between_runs(self) -> None:
        self.pack("--secret", "s3", "--roster", DATA / "canvas.csv")
        self.write("in/submissions.zip", "")
        self.write("in/zmueller.ipynb", NOTEBOOK)
        self.gradebook()
        (self.dir / "in/submissions.zip").unlink()
        self.assertEqual(self.gradebook(), [("zmueller", "14")])

    def test_a_dot_in_a_name_is_kept(self) -> None:
        for name in (". Sukarno_7_assignsubmission_file/lab9.ipynb", "._anna.tar.ipynb", "anna.tar.ipynb", "bob.ipynb.tar.gz"):
            self.write(f"in/{name}", "")
        self.assertEqual([student.id for student in roster.find(self.dir / "in")], ["7", "anna.tar", "bob"])

    def test_a_compressed_or_printed_notebook_is_not_a_zero(self) -> None:
        lab = notebook.NotebookLab(9, variants.Course(), WITHOUT_REPORTS)
        for name, points in {"ada.ipynb.gz": None, "ada.ipynb.pdf": None, "ada.ipynb": 0}.items():
            self.write(name, "not JSON")
            self.assertEqual(lab.grade([self.dir / name], identity.Identity("ada"))["points"], points, name)

    def written(self, *texts: str) -> list[str]:
        """Return the free-text answers of a hand-in for lab 9 with these Markdown cells."""
        cells = [{"cell_type": "markdown", "source": text} for text in texts]
        return [entry["answer"] for entry in handin.written(handin.parse({"cells": cells}), 9)]

    def test_an_answer_that_echoes_its_question_is_kept(self) -> None:
        answer = ("1. The incident report is wrong: the garbage collection pause is the trigger, and not the root cause. "
                  "The feedback loop is the retries, and a better fix is a retry budget.")
        reworded = EXPLAIN.replace("The incident report says", "The report says")
        for explain in (EXPLAIN, reworded):
            self.assertEqual(self.written(explain.replace("*(your words)*", answer, 1)), [answer, ""])
            self.assertEqual(self.written(explain, answer), [answer, ""])

    def test_a_split_explain_cell_keeps_its_answers(self) -> None:
        text = EXPLAIN.replace("*(your words)*", "Mine.")
        for at in (text.index("1. "), text.index("Mine."), text.index("2. "), text.rindex("Mine.")):
            self.assertEqual(self.written(text[:at], text[at:]), ["Mine.", "Mine."], at)

    def test_unlucky_seeds_do_not_fail_the_solution_of_lab_8(self) -> None:
        for exercise, seeds in [(3, range(701, 711)), (4, range(101, 111)), (4, range(141, 161))]:
            answer = getattr(solutions.module(8), f"answer_{exercise}")(solutions.given(8, 0, exercise))
            report = labs.grade(labs.assigned(8, 0), exercise, answer, seeds)
            self.assertTrue(report.passed, report.text())

    def test_headings_in_german(self):
        self.assertEqual(set(self.pack("--roster", DATA / "semicolons-german.csv").students.values()), {0, 1})

    def test_names(self):
        self.write("class.csv", 'Student,ID,Login\n"Müller, Zoë",11,zm\n"O\'Brien-Ng, Siobhán",12,so\nLi Wei,13,lw1\nLi Wei,14,lw2\n')
        course = self.pack("--roster", "class.csv")

        def owners(claims):
            students = {roster.identify(name, False): claimed for name, claimed in claims.items()}
            return [who.id and course.place(who.id) for who in identity.of_class(course, students).values()]

        for name, claimed, place in [
            ("Siobhán OBrien-Ng_7_assignsubmission_file", "zm", 1), ("Zoe Mueller_7_assignsubmission_file", "so", 0),
            (unicodedata.normalize("NFD", "Müller Zoë_7_assignsubmission_file"), "so", 0), ("obrienngsiobhán_99_5_a.ipynb", "zm", 1),
            ("Zoë Anna Müller_7_assignsubmission_file", "zm", 0), ("Zoë Müller_7_assignsubmission_file", "unlisted", None),
            ("Li Wei_7_assignsubmission_file", "lw1", None), ("weili_14_5_a.ipynb", "lw1", 3), ("müllerzoë_12_5_a.ipynb", "zm", None),
            ("eve.ipynb", "zm", None), ("LATE_anon_aB3dE_5_a.ipynb", "so", 1), ("Participant_7_assignsubmission_file", "so", 1),
            ("anon_aB3dE_5_a.ipynb", "", None), ("müllerzoë_11_5_a.ipynb", "mistyped", None),
            ("Bob So_7_assignsubmission_file", "so", None), ("so_lab9.ipynb", "so", 1),
            ("Siobhán Mary OBrien-Ng_7_assignsubmission_file", "so", 1), ("Zoe Anna Mueller_7_assignsubmission_file", "zm", 0),
        ]:
            self.assertEqual(owners({name: claimed}), [place], name)
        self.assertEqual(owners({"anon_aaaaa_5_a.ipynb": "zm", "anon_bbbbb_6_a.ipynb": "11"}), [None, None])
        self.write("export/submission_5/lab9.ipynb", "")
        self.write("export/submission_metadata.yml", "submission_5:\n  :submitters:\n  - :name: Li Wei\n    :sid: '14'\n  :score: 0\n")
        (student,) = roster.find(self.dir / "export")
        self.assertEqual(course.place(identity.of_class(course, {student: "zm"})[student].id), 3)


if __name__ == "__main__":
    unittest.main()
