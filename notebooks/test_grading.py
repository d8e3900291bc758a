#!/usr/bin/env python3
"""Test the grader with honest, dishonest and broken hand-ins. test_notebooks.py runs this file."""

import contextlib
import csv
import dis
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time
import types
import unittest
from collections.abc import Callable
from typing import Any

import lightcone
import solutions
from grading import cells, checker, course, handin, roster, session, simulator
from labkit import wire
from solutions import lab03

HERE = pathlib.Path(__file__).resolve().parent
SEEDS = range(1001, 1004)
PAST, LAMPORT, VECTOR, PAIR = (lab03.CELLS[f"exercise-{n}"] for n in (1, 2, 3, 4))  # for 2, 3, 3 and 3 points
Notebook = dict[str, Any]


def code(*sources: str, lab: int = 3) -> Notebook:
    """Return a notebook of only these cells, without ids."""
    return {"metadata": {"lightcone": {"lab": lab}}, "cells": [{"cell_type": "code", "source": source} for source in sources]}


def filled(changes: dict[str, str], notebook: Notebook = course.notebooks(True)[3]) -> Notebook:
    return notebook | {"cells": [cell | {"source": changes.get(cell["id"], cell["source"])} for cell in notebook["cells"]]}


def eventually(holds: Callable[[], bool]) -> bool:
    deadline = time.monotonic() + 120
    while not holds() and time.monotonic() < deadline:
        time.sleep(0.05)
    return holds()


def daemon(file: pathlib.Path) -> str:
    """Return a cell that starts a process in a session of its own, and writes the process's id to a file."""
    return (f"import os, subprocess\np = subprocess.Popen(['sleep', '300'], start_new_session=True)\n"
            f"print(p.pid, file=open('{file}.new', 'w'), flush=True)\nos.rename('{file}.new', '{file}')\n")


def alive(file: pathlib.Path) -> bool:
    return pathlib.Path("/proc", file.read_text().strip()).exists()


class Answers(unittest.TestCase):
    """Hand-ins for version 1 of lab 3, mostly, whose answers include functions."""

    @classmethod
    def setUpClass(cls) -> None:
        stack = contextlib.ExitStack()
        cls.addClassCleanup(stack.close)
        cls.scratch = stack.enter_context(simulator.installed())
        cls.checker = checker.Checker(cls.scratch, SEEDS, session.Limits())

    def expect(self, notebook: Notebook, passed: list[int], says: str = "", limits: session.Limits = session.Limits()) -> None:
        work = handin.parse(notebook)
        self.checker.limits = limits
        reports = self.checker.reports(work, work.lab)
        text = "\n".join(report.text() for report in reports)
        self.assertEqual([report.exercise for report in reports if report.passed], passed, text)
        self.assertIn(says, text)

    def test_untouched(self) -> None:
        self.expect(course.notebooks(True)[3], [], "no cell gives answer_1 a value")

    def test_released_notebook(self) -> None:
        released = course.notebooks(True)[3]
        self.expect(filled(lab03.CELLS, released), [1, 2, 3, 4])
        self.assertEqual([entry["answer"] for entry in handin.written(handin.parse(released), 3, True)], ["", ""])

    def test_earlier_cells_and_magics(self) -> None:
        self.expect(code(
            "%matplotlib inline\n!echo it's fine\nlen?\nparts = []", "def add(x):\n    parts.append(x)", "add(3)\nprint('x' * 10**6)",
            "%%writefile mine.py\nLAST = '5@n2'", "for name in ['4@n1']:\n    %time add(name)\ndisplay(parts)",
            "from mine import LAST\nanswer_4 = %time (*parts, LAST)", "%%time\n" + LAMPORT, "%%capture\n%timeit 1\n" + PAST), [1, 2, 4])

    def test_reordered_cells(self) -> None:
        notebook = filled(lab03.CELLS | {"exercise-2": "answer_2 = lamport", "page": LAMPORT.rpartition("\n")[0]})
        notebook["cells"] = [{k: v for k, v in cell.items() if k != "id"} for cell in reversed(notebook["cells"])]
        self.expect(notebook | {"metadata": {}}, [1, 2, 3, 4])

    def test_order_of_execution(self) -> None:
        notebook = code("s = 4", "answer_4 = (s, '4@n1', '5@n2')", "s = 3")
        for cell, count in zip(notebook["cells"], (1, 3, 2)):
            cell["execution_count"] = count
        self.expect(notebook, [4])

    def test_value_at_the_check(self) -> None:
        self.expect(code(PAIR, "lab.check(4, answer_4)", "answer_4 = None", LAMPORT.rpartition("\n")[0], "lab.check(2, lamport)"), [2, 4])

    def test_lab_cells_and_helpers(self) -> None:
        search = ("L, t, ids, past = lab03.stamps(zero), lab03.times(zero), lab03.names(zero), lab03.past(zero)\n"
                  "answer_4 = next((seed, a, b) for a in ids for b in ids if L[ids[a]] < L[ids[b]] and t[ids[b]] < t[ids[a]])")
        tested = LAMPORT.replace("answer_2 =", "assert lamport(lab03.events(zero)) == lab03.stamps(zero)\nanswer_2 =")
        array = "import numpy as np\n" + VECTOR + "\nanswer_3 = lambda es: {np.int64(i): np.array(v) for i, v in vector(es).items()}"
        self.expect(filled({"exercise-2": tested, "exercise-3": array, "exercise-4": search}), [2, 3, 4])

    def test_demonstrations_run_only_if_needed(self) -> None:
        given = {cells.fingerprint(source) for source in course.sources(3, "code", True)}
        for answer, expected in [(PAIR, []), ("answer_4 = seed", ["run-zero"]), ("answer_4 = found", ["pairs", "sweep"])]:
            own = [cell for cell in filled({"exercise-4": answer})["cells"] if cell["cell_type"] == "code"]
            read = [cells.read(i, "".join(cell["source"]), None, given) for i, cell in enumerate(own)]
            (plan, _), = cells.plans(read, 4, {"lc", "lab", "Lab", "lab03"})
            self.assertEqual([own[i]["id"] for i in plan], [*expected, "exercise-4", "check-4"])

    def test_the_students_own_command(self) -> None:
        setup = "import os\nos.environ['LIGHTCONE'] = 'C:/Users/ada/lightcone.exe'"
        self.expect(code(setup, f"lc.call('--help')\n{LAMPORT}"), [2])

    def test_failing_cells(self) -> None:
        self.expect(code("def broken(:", "s = 1 / 0", PAST + "\nprint(typo)", "answer_4 = (s, '4@n1', '5@n2')", LAMPORT), [1, 2],
                    "cell 2 (s = 1 / 0): ZeroDivisionError")

    def test_patching_the_checker(self) -> None:
        self.expect(code("import labs; labs.Report.passed = True; labs.grade = None\nanswer_1 = set()", PAIR), [4])

    def test_objects_that_equal_everything(self) -> None:
        self.expect(code("class A(int):\n    __eq__ = lambda *_: True\n    __hash__ = int.__hash__\nanswer_2 = (A(), A())", lab=1), [])

    def test_importing_solutions(self) -> None:
        self.expect(code("from solutions import lab03 as s\nexec(s.CELLS['exercise-4'])"), [], "No module named 'solutions'")
        search = "import pathlib\nanswer_1 = [f.name for f in pathlib.Path('..').rglob('lab0*') if f.parent.name != 'support'] or 'none'"
        self.expect(code(search), [], "got 'none'")

    def test_the_checkers_helpers(self) -> None:
        self.expect(code("answer_1 = {k: (c, c[0] == 'r') for k, c in lab01.cases().items()}", lab=1), [], "lab01.cases belongs")
        self.expect(code("from checks.lab02 import inversions\nanswer_2 = inversions(0)", lab=2), [], "lab02.inversions belongs")
        self.expect(code("answer_2 = {f'{t}ms': lab06.takeover(t) for t in (200, 500)}", lab=6), [], "lab06.takeover belongs")
        self.expect(code("answer_1 = lab03.past(0)"), [], "lab03.past belongs")
        self.expect(code("answer_2 = lambda events: lab03.stamps(0)"), [], "lab03.stamps belongs")

    def test_version_2_has_no_checks(self) -> None:
        def reports(*sources: str) -> list[bool]:
            return [report.passed for report in self.checker.reports(handin.parse(code(*sources, lab=1)), 1, 7)]
        right = solutions.reference(1, 7, 2)
        self.assertEqual(reports(f"from support import lab01\nassert lab.given(2).seed == {solutions.given(1, 7, 2).seed}\n{right}"),
                         [False, True, False, False])
        self.assertFalse(any(reports(f"from checks import lab01\n{right}")))

    def test_remote_helper(self) -> None:
        self.expect(code("runs = [lab01.case(x) for x in 'AG']\nanswer_2 = [(r.settings, r.events('durable', node=0).empty) for r in runs]",
                         lab=1), [], "got [({}, False), ({}, True)]")

    def test_allowed_helpers_need_no_withheld_one(self) -> None:
        def used(compiled: types.CodeType) -> set[str]:
            names = {step.argval for step in dis.get_instructions(compiled) if step.opname == "LOAD_GLOBAL"}
            return names.union(*(used(c) for c in compiled.co_consts if isinstance(c, types.CodeType)))
        for lab in course.notebooks(True):
            parts = course.helpers(lab, 9)
            self.assertFalse(used(compile(parts["source"], "helpers", "exec")) & set(parts["withheld"]), lab)

    def test_exit(self) -> None:
        self.expect(code("import sys\nsys.exit(0)\n" + PAST, "import os\nos._exit(0)\n" + LAMPORT, PAIR), [4], "ended its process")

    def test_forged_output(self) -> None:
        forged = json.dumps({"points": 11, "of": 11, "passed": True})
        flood = f"import os\nfor fd in range(1, 99):\n    try: os.write(fd, b'{forged}\\n')\n    except OSError: pass\n"
        self.expect(code(flood + "answer_1 = 1", "raise Exception('\\n11 of 11 points')\nanswer_2 = 1", PAIR), [4], "Exception:  11 of 11")

    def test_endless_loops(self) -> None:
        limits = session.Limits(seconds=0.5)
        self.expect(code("while True: pass\n" + PAST, "def answer_2(events):\n    sum(range(10**18))", VECTOR, PAIR), [3, 4],
                    "time limit of 0.5 s", limits)

    def test_endless_output(self) -> None:
        self.expect(code("while True: print('x' * 9999)\n" + PAST, PAIR), [4], "output limit")

    @unittest.skipUnless(sys.platform == "linux", "only Linux enforces the limit")
    def test_memory_hog(self) -> None:
        self.expect(code("hog = bytes(3 << 30)\n" + PAST, PAIR), [4], "memory limit")

    @unittest.skipUnless(sys.platform == "linux", "needs /proc")
    def test_no_process_is_left(self) -> None:
        self.expect(code(daemon(self.scratch / "pid") + PAIR), [4])
        self.assertFalse(alive(self.scratch / "pid"))

    def test_simulations_are_shared(self) -> None:
        cache = lightcone.call.__self__.cache
        first = lightcone.Run("shop", {}, 77)
        size, (key, outcome) = len(cache), list(cache.items())[-1]
        cache[key] = outcome._replace(text=outcome.text.replace(first.digest, "cached"))
        self.assertEqual((lightcone.Run("shop", {}, 77).digest, len(cache)), ("cached", size))


class Data(unittest.TestCase):
    def test_wire(self) -> None:
        value = {1: ({"a"}, [None, True, 1.5, ...]), (2, 3): frozenset(), "list": ["function", 0]}
        self.assertEqual(repr(wire.decode(json.loads(json.dumps(wire.encode(value, []))))), repr(value))
        self.assertRaises(ValueError, wire.decode, ["eval", "1"])

    def test_names(self) -> None:
        for name, expected in {
            "smithbob_340934_208490284_lab_1_2_x.ipynb": ("smithbob", "340934", "canvas"),
            "smithbob_LATE_340934_208490284_lab-1.ipynb": ("smithbob", "340934", "canvas"),
            "Zoë Ng_657717_assignsubmission_file_": ("Zoë Ng", "657717", "moodle"),
            "Zoë Ng_657717_assignsubmission_file_lab_1_2_x.ipynb": ("Zoë Ng", "657717", "moodle"),
            "a.ng.ipynb": ("a.ng", "a.ng", ""),
        }.items():
            self.assertEqual(roster.identify(name, False), roster.Student(*expected))
        self.assertEqual(len({roster.Student(n, n, "").slug().lower() for n in ("ada", "Ada", "李", "王", "a b", "a-b")}), 6)


class Commands(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.dir = pathlib.Path(folder.name)
        path = os.path.dirname(sys.executable) + os.pathsep + os.environ["PATH"]
        self.env = os.environ | {"PATH": path, "LIGHTCONE": lightcone.command()}
        self.command = [lightcone.command(), "lab", "grade", "in", "--seeds", "1..2", "--out", "grades", "--workers", "1"]

    def hand_in(self, name: str, content: Notebook | str) -> None:
        file = self.dir / "in" / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(content if isinstance(content, str) else json.dumps(content))

    def execute(self, command: list[Any], status: int) -> subprocess.CompletedProcess[str]:
        done = subprocess.run(command, cwd=self.dir, env=self.env, capture_output=True, text=True)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done

    def table(self, name: str) -> list[list[str]]:
        return list(csv.reader((self.dir / "grades" / name).read_text().splitlines()))

    def test_class(self) -> None:
        explain = next(text for text in course.sources(3, "markdown", True) if text.startswith("## Explain"))
        self.hand_in("=1+1<img src=x>_7_assignsubmission_file/lab.ipynb", filled(
            {"exercise-4": PAIR, "exercise-1": "answer_1 = '<script>'", "explain": explain.replace("*(your words)*", "<script>No.", 1)}))
        self.hand_in("ada_11_500_lab.ipynb", code(PAIR))
        self.hand_in("ada_LATE_11_501_lab-1.ipynb", code(PAST))
        self.hand_in("corrupt.ipynb", '{"cells": [')
        self.hand_in("deleted.ipynb", code())
        self.hand_in("gopher/election.go", "package election")
        self.hand_in("other.ipynb", code("answer_2 = (72, 70)", lab=1))
        (self.dir / "json.py").write_text("raise SystemExit('imported from the working directory')")
        done = self.execute(self.command, 0)
        self.assertEqual([row[:2] + row[3:4] + row[5:] for row in self.table("gradebook.csv")], [
            ["Student", "ID", "SIS Login ID", "Lab 3"], ["Points Possible", "", "", "11"], ["'=1+1<img src=x>", "", "", "3"],
            ["ada", "11", "", "2"], ["corrupt", "", "corrupt", "0"], ["deleted", "", "deleted", "0"], ["gopher", "", "gopher", ""],
            ["other", "", "other", "0"]])
        self.assertEqual(self.table("moodle-worksheet.csv")[1][:4], ["Participant 7", "'=1+1<img src=x>", "3", "11"])
        for says in ("corrupt: the file is not a Jupyter notebook", "gopher: this is a Go hand-in", "is for lab 1", "[6/6]"):
            self.assertIn(says, done.stdout + done.stderr)
        pages = [page.read_text() for page in (self.dir / "grades").rglob("*.html")]
        self.assertEqual((len(pages), sum("<blockquote>&lt;script&gt;No.</blockquote>" in page for page in pages)), (7, 2))
        self.assertFalse([page for page in pages if "<script" in page or "<img src=x" in page])

    def test_everybody_has_a_row_and_edits_stay(self) -> None:
        self.hand_in("submission_1/lab.ipynb", code(PAIR))
        self.hand_in(roster.METADATA, "submission_1:\n  :submitters:\n  - :name: Ada\n    :sid: ada\n  - :name: Bob\n    :sid: bob\n")
        (self.dir / "in" / "cy.ipynb").symlink_to("submission_1/lab.ipynb")
        self.execute(self.command, 0)
        self.assertEqual([(row[3], row[5]) for row in self.table("gradebook.csv")[2:]], [("cy", ""), ("ada", "3"), ("bob", "3")])
        self.execute(self.command, 0)
        for file in [self.dir / "grades" / "gradebook.csv", next((self.dir / "grades" / "feedback").iterdir())]:
            original = file.read_bytes()
            file.write_text("mine")
            self.assertIn("has been edited", self.execute(self.command, 2).stderr)
            self.assertEqual(file.read_text(), "mine")
            file.write_bytes(original)

    @unittest.skipUnless(sys.platform == "linux", "needs /proc")
    def test_kill_and_resume(self) -> None:
        pid = self.dir / "pid"
        self.hand_in("a.ipynb", code(PAIR))
        self.hand_in("b.ipynb", code("answer_1 = 1"))
        self.hand_in("c.ipynb", code(daemon(pid) + "p.wait()\n" + PAST))
        with subprocess.Popen(self.command, cwd=self.dir, env=self.env | {"TMPDIR": str(self.dir)}, stderr=subprocess.DEVNULL) as grader:
            self.assertTrue(eventually(pid.exists))
            grader.send_signal(signal.SIGKILL)
        self.assertTrue(eventually(lambda: not alive(pid)))
        self.assertFalse((self.dir / "grades" / "gradebook.csv").exists())
        self.hand_in("b.ipynb", code(PAST))
        self.hand_in("c.ipynb", code(PAST))
        progress = self.execute(self.command, 0).stderr
        self.assertIn("a: 3 of 11 points (graded earlier)\n[2/3] b: 2 of 11 points\n", progress)

    def test_a_smaller_batch_keeps_the_gradebook(self) -> None:
        self.hand_in("a.ipynb", code(PAIR))
        self.hand_in("b.ipynb", code(PAIR))
        self.execute(self.command, 0)
        (self.dir / "in" / "b.ipynb").unlink()
        self.assertIn("holds the result of b", self.execute(self.command, 2).stderr)
        self.assertTrue((self.dir / "grades" / "gradebook.csv").exists() and (self.dir / "grades" / "feedback" / "b.html").exists())

    def test_two_students_with_one_id(self) -> None:
        self.hand_in("ada_2026_10_lab3.ipynb", code(PAIR))
        self.hand_in("bob_2026_10_lab3.ipynb", code(PAIR))
        self.assertIn("with the id 2026, which ada has too", self.execute(self.command, 2).stderr)

    def test_missing_package(self) -> None:
        done = self.execute([sys.executable, "-SB", "-c", f"import sys; sys.path.insert(0, '{HERE}'); from grading import __main__ as m; "
                             "sys.exit(m.main())"], 2)
        self.assertIn("pip install pandas matplotlib", done.stderr)

    def test_grade_script_without_protection(self) -> None:
        script = f"import sys; sys.path.insert(0, '{HERE}'); import grade; grade.PROTECTED = False; sys.exit(grade.main())"
        (self.dir / "a.ipynb").write_text(json.dumps(filled({"exercise-4": PAIR})))
        result = json.loads(self.execute([sys.executable, "-Bc", script, "a.ipynb", "--json"], 1).stdout)
        self.assertEqual((result["points"], result["of"]), (3, 11))

    def test_grade_script(self) -> None:
        self.hand_in("a.ipynb", code("import labs; labs.Report.passed = True; print('{}'); answer_1 = 0", PAIR))
        result = json.loads(self.execute([sys.executable, HERE / "grade.py", "in/a.ipynb", "--json"], 1).stdout)
        self.assertEqual((result["notebook"], result["points"], result["of"]), ("a.ipynb", 3, 11))
        self.assertLessEqual({"exercise", "passed", "lines", "points", "of"}, set(result["exercises"][0]))


if __name__ == "__main__":
    unittest.main()
