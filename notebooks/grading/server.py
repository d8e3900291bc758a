"""The program behind lightcone lab check: answers the requests of labkit.remote on standard input and output.

The first line of input has the sources of the package checks by file name, since they are not written to a student's disk.
"""

import importlib.abc
import importlib.machinery
import json
import sys
import types
from typing import Any

import labs
from labkit import remote, wire

REPLIES = sys.stdout

# A student folder of these versions does not select its defaults, so its cells can show other runs than those that are graded.
OLD_FOLDER = ("lightcone 0.9.0 or earlier packed this folder, and your command is newer, so the notebook may show other runs than those "
              "that are graded. Install the version of your course, or ask your teacher to pack it again with --course.")


class Raised(Exception):
    """The student's function raised an exception."""


def _proxy(function: int) -> wire.Function:
    def call(*arguments: Any, **options: Any) -> Any:
        remote.send(REPLIES, {"call": function, "arguments": wire.encode((arguments, options), [])})
        reply = json.loads(sys.stdin.readline())
        if "error" in reply:
            raise Raised(reply["error"])
        return wire.decode(reply["value"], _proxy)
    return call


class _Checks(importlib.abc.MetaPathFinder, importlib.abc.Loader):
    """Imports the package checks from its sources."""

    def __init__(self, sources: dict[str, str]) -> None:
        self.sources = {f"checks.{name.removesuffix('.py')}".removesuffix(".__init__"): text for name, text in sources.items()}

    def find_spec(self, fullname: str, path: Any, target: Any = None) -> importlib.machinery.ModuleSpec | None:
        if fullname not in self.sources:
            return None
        return importlib.machinery.ModuleSpec(fullname, self, is_package=fullname == "checks")

    def exec_module(self, module: types.ModuleType) -> None:
        exec(compile(self.sources[module.__name__], f"{module.__name__.replace('.', '/')}.py", "exec"), vars(module))


def _serve(request: dict[str, Any]) -> Any:
    checker = labs.Checker(request["lab"], request["variant"])
    if request["do"] == "outline":
        return wire.encode(checker.outline(), [])
    first, last = request["seeds"]
    report = checker.check(request["exercise"], wire.decode(request["answer"], _proxy), range(first, last + 1))
    if not report["passed"] and not request.get("keeps_defaults"):
        report["about"] += f"\n  warning: {OLD_FOLDER}"  # an old folder prints this field first, and has none for warnings
    return report


if __name__ == "__main__":
    sys.stdout = sys.stderr  # what a check prints must not be taken for a reply
    sys.meta_path.insert(0, _Checks(json.loads(sys.stdin.readline())))
    while line := sys.stdin.readline():
        remote.send(REPLIES, {"value": _serve(json.loads(line))})
