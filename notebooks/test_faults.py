#!/usr/bin/env python3
"""Test that a failure of the grader or its machine costs a student no points. test_notebooks.py runs this file."""

import argparse
import contextlib
import csv
import faulthandler
import functools
import io
import json
import math
import os
import pathlib
import shlex
import shutil
import sys
import tempfile
import types
import unittest
from unittest import mock

import lightcone
from grading import batch, machine, simulator
from solutions import lab03

HERE = pathlib.Path(__file__).resolve().parent
PAST, PAIR = lab03.CELLS["exercise-1"], lab03.CELLS["exercise-4"]  # for 2 and 3 points


def notebook(*sources):
    return json.dumps({"metadata": {"lightcone": {"lab": 3}}, "cells": [{"cell_type": "code", "source": source} for source in sources]})


class StagedDeadline(machine.Deadline):
    """A deadline whose clock is paused until its process hangs, and then runs out at once.

    A process announces a hang by creating a file in folder, named after the deadline's pid. It then prints, which wakes the grader.
    """

    def __init__(self, folder, pid, seconds):
        super().__init__(pid, seconds)
        self.announcement = folder / str(pid)

    def passed(self):
        if self.announcement.exists():
            for _ in range(math.ceil(self.limit / machine.TICK)):
                while not self.is_blocked():
                    os.sched_yield()
                self.looked -= machine.TICK
                super().passed()
        return super().passed()

    def is_blocked(self):
        stats = [machine._fields(pathlib.Path(f"/proc/{process.pid}")) for process in machine._tree(self.pid)]
        return {fields[0] for fields in stats if fields} <= {b"S", b"T", b"Z"}


@unittest.skipUnless(sys.platform == "linux", "needs /proc")
class Faults(unittest.TestCase):
    def setUp(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.dir = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        (self.dir / "submission").mkdir()
        self.command = lightcone.command()
        self.addCleanup(lightcone.command.cache_clear)
        stack.enter_context(mock.patch.dict(os.environ, LIGHTCONE=self.command))
        stack.enter_context(mock.patch.object(machine, "time", types.SimpleNamespace(monotonic=lambda: 0.0)))
        stack.enter_context(mock.patch.object(machine, "Deadline", functools.partial(StagedDeadline, self.dir)))
        stack.enter_context(mock.patch.object(machine, "SHORTEST", 4))  # each tick reads all of /proc
        self.options = argparse.Namespace(path=self.dir / "submission", out=str(self.dir / "grades"), lab="3", course="", assignment="",
                                          first=1, last=2, seconds=0.25, megabytes=2048, workers=1, matches={})

    def wrap(self, program, script):
        """Return a program that runs a shell script, and then the real program."""
        file = self.dir / pathlib.Path(program).name
        file.write_text(f'#!/bin/sh\n{script}\nexec {shlex.quote(program)} "$@"\n')
        file.chmod(0o755)
        return str(file)

    def hanging(self, statement):
        """Return a notebook whose answer to exercise 2 announces a hang, and then runs a statement. Its parent is the grader's guard."""
        announce = f"pathlib.Path({str(self.dir)!r}, str(os.getppid())).touch(); print(flush=True)"
        return notebook(f"import os, pathlib, signal\ndef answer_2(events):\n    {announce}\n    {statement}", PAIR)

    def grade(self, files):
        """Return the exit code, and the points and notes by student."""
        for name, text in files.items():
            (self.dir / "submission" / name).write_text(text)
        with contextlib.redirect_stdout(io.StringIO()), contextlib.redirect_stderr(io.StringIO()):
            code = batch.grade(self.options)
        with (self.dir / "grades" / "scores.csv").open() as scores:
            return code, {row["name"]: (row["points"], row["notes"]) for row in csv.DictReader(scores)}

    def test_only_the_students_own_failures_cost_points(self):
        code, found = self.grade({
            "sleeps.ipynb": self.hanging("signal.pause()"),
            "stalled.ipynb": self.hanging("os.kill(os.getpid(), signal.SIGSTOP)"),
            "killed.ipynb": notebook("import os, signal\ndef answer_2(events):\n    os.kill(os.getpid(), signal.SIGKILL)", PAIR),
            "full.ipynb": notebook("answer_1 = open('/dev/full', 'wb', buffering=0).write(b'x')", PAIR)})
        self.assertEqual((code, found["sleeps"]), (batch.UNFINISHED, ("3", "")))
        for name, says in {"stalled": "did not finish", "killed": "killed by signal 9", "full": "no space left"}.items():
            self.assertEqual(found[name][0], "", name)
            self.assertRegex(found[name][1], f"{says}.*the other exercises earn 3 points")
        self.assertEqual([file.name for file in (self.dir / "grades" / "results").iterdir()], ["sleeps.json"])

    def test_a_failed_simulation_is_tried_again(self):
        for script in (": > $$; echo; read _ < fifo", "kill -KILL $$", "echo 'write out: no space left on device' >&2; exit 2"):
            os.environ["LIGHTCONE"] = self.wrap(self.command, f"cd {self.dir}; [ -p fifo ] || mkfifo fifo; {script}")
            lightcone.command.cache_clear()
            with mock.patch.object(simulator, "SECONDS", 0.25):
                code, found = self.grade({"ada.ipynb": notebook(PAIR)})
            self.assertEqual((code, found["ada"][0]), (batch.UNFINISHED, ""), script)
            self.assertIn("the grader failed", found["ada"][1])
        self.wrap(self.command, "")
        self.assertEqual(self.grade({}), (0, {"ada": ("3", "")}))

    def test_gradescope_gets_no_score(self):
        (self.dir / "submission" / "lab.ipynb").write_text(notebook("import os\nos.kill(os.getpid(), 9)\n" + PAST))
        (self.dir / "submission_metadata.json").write_text(json.dumps({"users": [{"email": "ada@u.example"}]}))
        self.options.path = self.dir
        with contextlib.redirect_stderr(io.StringIO()):
            self.assertEqual(batch.grade_submission(self.options), batch.UNFINISHED)
        results = json.loads((self.dir / "results" / "results.json").read_text())
        self.assertFalse({"score", "tests"} & set(results))
        self.assertIn("killed by signal 9", results["output"])

    def test_a_failed_compiler(self):
        failures = {"killed": "kill -KILL $$", "full": "echo 'compile: writing output: no space left on device'; exit 1",
                    "crashed": "echo 'compile: signal: killed'; exit 1",
                    "offline": f"touch {self.dir}/broken; echo 'go: no network'; exit 1"}
        cases = "".join(f"grep -q '// fault: {name}' election.go && {{ {script}; }}\n" for name, script in failures.items())
        self.wrap(shutil.which("go"), f"{cases}[ -e {self.dir}/broken ] && exit 1")
        os.environ["PATH"] = f"{self.dir}{os.pathsep}{os.environ['PATH']}"
        self.options.lab = "election"
        code, found = self.grade({f"{name}.go": f"package election // fault: {name}" for name in failures})
        self.assertEqual((code, {points for points, _ in found.values()}), (batch.UNFINISHED, {""}), found)
        self.assertFalse(list((self.dir / "grades" / "results").iterdir()))


if __name__ == "__main__":
    faulthandler.dump_traceback_later(600, exit=True)  # the grader's clock is paused, so nothing else would end a real hang
    unittest.main()
