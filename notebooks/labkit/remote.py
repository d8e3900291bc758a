"""Checks answers through lightcone lab check, since the student folder does not hold the checks.

Requests and replies are lines of JSON. While it checks an answer that is a function, the checker sends calls of that function back.
"""

import json
import subprocess
import sys
import tempfile
from collections.abc import Callable, Sequence
from typing import IO, Any

import lightcone

from . import variants, wire


def send(pipe: IO[str], message: dict[str, Any]) -> None:
    pipe.write(json.dumps(message) + "\n")
    pipe.flush()


class Checker:
    """The checker of one variant of a lab. It starts on first use, and again after an interruption."""

    def __init__(self, lab: int, variant: int) -> None:
        self.lab, self.variant = lab, variant
        self.process: subprocess.Popen[str] | None = None
        self.errors = tempfile.TemporaryFile()

    def outline(self) -> Any:
        return wire.decode(self._request({"do": "outline"}, []))

    def check(self, exercise: int, answer: Any, seeds: Sequence[int]) -> Any:
        functions: list[Callable[..., Any]] = []
        encoded = wire.encode(answer, functions)
        message = {"do": "check", "exercise": exercise, "answer": encoded, "seeds": [seeds[0], seeds[-1]], "keeps_defaults": True}
        return self._request(message, functions)

    def _request(self, message: dict[str, Any], functions: list[Callable[..., Any]]) -> Any:
        if not self.process:
            command = [lightcone.command(), "lab", "check", "--python", sys.executable]
            if (course := lightcone.HERE / variants.FILE).exists():
                command += ["--course", str(course)]
            self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=self.errors, encoding="utf-8")
        try:
            reply = self._exchange(message | {"lab": self.lab, "variant": self.variant})
            while "call" in reply:
                reply = self._exchange(_call(functions, reply["call"], reply["arguments"]))
            return reply["value"]
        except BaseException:  # a late reply would be taken for the reply to the next request
            process, self.process = self.process, None
            process.terminate()
            raise

    def _exchange(self, message: dict[str, Any]) -> Any:
        assert self.process and self.process.stdin and self.process.stdout
        try:
            send(self.process.stdin, message)
            return json.loads(self.process.stdout.readline())
        except (OSError, ValueError):
            self.errors.seek(0)
            why = self.errors.read().decode(errors="replace").strip()[-1000:]
            raise lightcone.Refused(f"the checker stopped; run this cell again, and see README.md if it stops again\n{why}") from None


def _call(functions: list[Callable[..., Any]], function: int, arguments: Any) -> dict[str, Any]:
    positional, named = wire.decode(arguments)
    try:
        return {"value": wire.encode(functions[function](*positional, **named), functions)}
    except Exception as problem:
        return {"error": f"{type(problem).__name__}: {problem}"}
