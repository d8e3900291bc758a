"""Translates IPython syntax to Python. A magic that cannot affect an answer, such as %matplotlib, does nothing."""

import ast
import re
import textwrap

WRAPPERS = ("time", "capture", "prun")  # these run their code in the notebook's namespace
OPTIONS = r"(?:(?:-[lsTD]\s+\S+|-[qr]|--no-raise-error)\s+)*"
MAGIC = re.compile(r"(\s*)([\w.,\[\]()'\" ]+=\s*)?(%|!)(.*)")
HELP = re.compile(r"(\s*)(\?.*|[\w.*%]+\?\??\s*)")
AUTOMAGIC = re.compile(r"(\s*)((?:time|timeit|pip|conda|matplotlib|load_ext|run|env|cd|ls|cat)\s.*)")


def parse(source: str) -> ast.Module:
    """Parse a cell. Only lines that Python rejects are translated, so strings and the % operator are left alone."""
    lines = _cell(source).split("\n")
    while True:
        try:
            return ast.parse("\n".join(lines), "<cell>")
        except SyntaxError as problem:
            at = min(problem.lineno or 1, len(lines)) - 1
            end = at + 1
            while lines[end - 1].endswith("\\") and end < len(lines):
                end += 1
            line = " ".join(part.removesuffix("\\") for part in lines[at:end])
            translated = _line(line)
            if translated == line:
                raise
            lines[at:end] = [translated] + [""] * (end - at - 1)


def _cell(source: str) -> str:
    source = textwrap.dedent(re.sub(r"\r\n?", "\n", source))
    first, _, body = source.lstrip().partition("\n")
    if not first.startswith("%%"):
        return source
    name, *arguments = first[2:].split() or [""]
    if name in WRAPPERS:
        return "\n" + _cell(body)
    if name in ("writefile", "file") and arguments:
        return f"with open({arguments[-1]!r}, {'a' if '-a' in arguments else 'w'!r}) as _file: print({body!r}, file=_file)"
    return ""


def _line(line: str) -> str:
    if found := HELP.fullmatch(line):
        return found[1] + "pass"
    if found := AUTOMAGIC.fullmatch(line):
        line = f"{found[1]}%{found[2]}"
    if not (found := MAGIC.fullmatch(line)):
        return line
    indent, target, escape, text = found.groups("")
    name, _, rest = text.strip().partition(" ")
    rest, code = rest.strip(), "None"
    if escape == "!":
        if target:
            code = f"__import__('subprocess').getoutput({text!r}).splitlines()"
    elif name in WRAPPERS and rest:
        code = re.sub("^" + OPTIONS, "", rest)
    elif name == "run" and rest:
        code = f"exec(open({next((word for word in rest.split() if word[0] != '-'), rest)!r}).read())"
    elif name in ("env", "set_env") and (setting := re.fullmatch(r"(\w+)[= ]\s*(.*)", rest)):
        code = f"__import__('os').environ.update({{{setting[1]!r}: {setting[2]!r}}})"
    return indent + target + code
