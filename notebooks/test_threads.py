#!/usr/bin/env python3
"""Test the threads lab from a packed course: its README, and the grades of right and wrong answers. make notebooks runs this file."""

import base64
import csv
import html
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

import lightcone

HERE = pathlib.Path(__file__).resolve().parent
UNSOLVED = (HERE / "threads" / "threads.go").read_text()
SOLVED = (HERE / "solutions" / "threads" / "threads.go").read_text()
README = (HERE / "threads" / "README.md").read_text()
SAMPLE = "--sample" in sys.argv
STARTS = ["func (t *Theater) Book() bool {\n", "amount int) {\n", "(inA, inB int) {\n", "func (c *Cache) Get() string {\n"]


def edit(text, *pairs):
    for old, new in pairs:
        assert old in text, old
        text = text.replace(old, new)
    return text


def with_sleeps(duration, places=STARTS):
    """Return the unsolved lab with a sleep after each of the places."""
    imports = 'import ("math/rand/v2"; "sync"; "sync/atomic"; "time")\nvar turn atomic.Int64\nvar _ = rand.Int'
    return edit(UNSOLVED, ('import "sync"', imports), *[(place, f"{place}time.Sleep({duration})\n") for place in places])


SWAPPED = ("c.loaded = true\n\t\tc.value = c.load()", "c.value = c.load()\n\t\tc.loaded = true")
HANDINS = {  # with the points of the three tests
    "untouched": (UNSOLVED, [0, 0, 0]),
    "solved": (SOLVED, [30, 40, 30]),
    # Each goroutine of a round gets its own time, as far from the others as the tests' time limit allows.
    "sleeps-in-turn": (edit(with_sleeps("time.Duration(turn.Add(1)%4) * 150 * time.Microsecond"), SWAPPED), [0, 0, 0]),
    "norace": (edit(UNSOLVED, SWAPPED, ("func (c *Cache) Get", "//go:norace\nfunc (c *Cache) Get")), [0, 0, 0]),
}
MORE_HANDINS = {
    "sleeps-fixed": (with_sleeps("time.Millisecond"), [0, 0, 0]),
    "sleeps-inside": (with_sleeps("10 * time.Millisecond", ["free := t.Free()\n", "from.mu.Lock()\n", "if c.loaded { // most calls "
                                                            "end here, and save the time of locking\n"]), [0, 0, 0]),
    "sleeps-at-random": (with_sleeps("rand.N(50 * time.Millisecond)"), [0, 0, 0]),
    "sleeps-later": (with_sleeps("time.Duration(turn.Add(1)/5) * time.Millisecond"), [0, 0, 0]),  # the first round has none
    "sleeps-long": (with_sleeps("time.Duration(turn.Add(1)) * time.Second"), [0, 0, 0]),
    "no-locks": (re.sub(r"(?m)^\t\w+\.mu\.(Lock|Unlock)\(\)\n", "", edit(UNSOLVED, SWAPPED)), [0, 0, 0]),
    "half-fixed": (edit(UNSOLVED, SWAPPED, ("t.free = free - 1", "t.free--"), ("\tto.mu.Lock()\n\tfrom.balance -= amount\n", ""),
                        ("\tto.balance += amount\n\tfrom.mu.Unlock()\n",
                         "\tfrom.balance -= amount\n\tfrom.mu.Unlock()\n\tto.mu.Lock()\n\tto.balance += amount\n")), [0, 0, 0]),
    "auditor-forgotten": (edit(SOLVED, ("lockBoth(a, b)\n\tinA", "a.mu.Lock()\n\tb.mu.Lock()\n\tinA")), [30, 0, 30]),
    "auditor-reversed": (edit(SOLVED, ("lockBoth(a, b)\n\tinA", "b.mu.Lock()\n\ta.mu.Lock()\n\tinA")), [30, 0, 30]),
    "spins": (edit(SOLVED, ("\tb.mu.Lock()\n", "\tfor !b.mu.TryLock() {\n}\n")), [30, 40, 30]),
    "other-solution": (edit(SOLVED, ("\ta.mu.Lock()\n\tb.mu.Lock()\n", "\tfor a.mu.Lock(); !b.mu.TryLock(); a.mu.Lock() {\n"
                                     "a.mu.Unlock()\ntime.Sleep(rand.N(time.Millisecond))\n}\n"), ("a.id > b.id", "false"),
                            ('"sync"\n', '"math/rand/v2"\n"sync"\n"time"\n'), ("if c.loaded.Load() { //", "if false { //")), [30, 40, 30]),
    "misspelled": (edit(SOLVED, ("func Balances", "func Balance")), [0, 0, 0]),
}


class Threads(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="a course ")))
        (self.root / "bin").mkdir()
        (self.root / "bin" / "lightcone").symlink_to(lightcone.command())
        path = os.pathsep.join([str(self.root / "bin"), os.path.dirname(sys.executable), os.environ["PATH"]])
        self.env = os.environ | {"PATH": path, "TMPDIR": str(self.root), "CGO_ENABLED": "1"}
        self.shell("lightcone lab pack course --lab threads --no-gradescope")

    def shell(self, line, status=0, cwd=""):
        done = subprocess.run(line, shell=True, cwd=self.root / cwd, env=self.env, capture_output=True, text=True)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout

    def test_grades(self):
        handins = HANDINS if SAMPLE else HANDINS | MORE_HANDINS
        (self.root / "handins").mkdir()
        for name, (source, _) in handins.items():
            (self.root / "handins" / f"{name}.go").write_text(source)
        self.shell("lightcone lab grade handins --course course/teacher/course.json --out grades")
        with (self.root / "grades" / "scores.csv").open() as scores:
            rows = {row["name"]: row for row in csv.DictReader(scores)}
        found = {name: [int(row[f"exercise {n}"]) for n in (1, 2, 3)] for name, row in rows.items()}
        self.assertEqual(found, {name: points for name, (_, points) in handins.items()})
        self.assertEqual((rows["untouched"]["points"], rows["solved"]["points"]), ("0", "100"))
        # A wrong answer must fail its tests, and not just fail to compile.
        self.assertEqual({name for name, row in rows.items() if row["notes"]},
                         {name for name, row in rows.items() if row["points"] == "0"})
        self.assertRegex(rows["norace"]["notes"], "^the file is refused: it has a //go:norace directive")

        page = (self.root / "grades" / rows["untouched"]["feedback"]).read_text()
        self.assertIn("Requirement not met: TestTheater must pass with 100 seeds", page)
        diagrams = [html.unescape(base64.b64decode(data).decode()) for data in re.findall(r'svg\+xml;base64,([^"]*)', page)]
        self.assertEqual(len(diagrams), 3)
        for diagram, step in zip(diagrams, ["t.mu.Lock()", "and waits for lock 1", "c.loaded = true"]):
            self.assertIn(step, diagram)

    @unittest.skipIf(SAMPLE, "it builds the standard library a second time, without the race detector")
    def test_readme(self):
        lab = "course/student/notebooks/threads"
        commands = re.findall(r"(?m)^lightcone test .*", README)
        reports = [self.shell(command, 1, lab) for command in commands]
        for line in re.search(r"(?s)```text\n(.*?)```", README)[1].splitlines():
            self.assertIn(line, reports[0])
        for report in reports:
            self.assertTrue(pathlib.Path(re.search("diagram: (.*)", report)[1]).exists())

        (self.root / lab / "threads.go").write_text(edit(UNSOLVED, SWAPPED))
        self.assertRegex(self.shell(commands[2], 1, lab), "(?s)100 seeds: 1 pass.*With the race detector.*data race")
        self.shell(commands[2].partition("#")[0] + "--race=false", 0, lab)

        (self.root / lab / "threads.go").write_text(SOLVED)
        for command in commands:
            self.shell(command, 0, lab)

    def test_readme_has_the_points_of_the_tests(self):
        tests = (HERE / "threads" / "threads_test.go").read_text()
        self.assertEqual(re.findall(r"--run (\w+) +# (\d+) points", README), re.findall(r"// Test(\w+) is worth (\d+) points", tests))


if __name__ == "__main__":
    unittest.main(argv=[argument for argument in sys.argv if argument != "--sample"])
