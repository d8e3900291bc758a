"""Writes gradebooks and feedback pages from results, which are plain data. Every file appears whole or not at all."""

import csv
import hashlib
import html
import io
import json
import os
import pathlib
import re
import statistics
from collections.abc import Iterable
from typing import Any

from labkit import feedback as shown

Result = dict[str, Any]
SUMMARIES = ("gradebook.csv", "moodle-worksheet.csv", "scores.csv", "written.html")
CHECKSUMS = ".lightcone-checksums.json"  # of the files that a teacher may edit, as the grader wrote them

STYLE = """body { font: 16px/1.5 system-ui, sans-serif; max-width: 50rem; margin: 2rem auto; padding: 0 1rem; overflow-wrap: anywhere }
pre, blockquote { white-space: pre-wrap; background: #f3f3f3; padding: .5rem; margin: .5rem 0 } .failed { color: #a30000 }"""


def write(path: pathlib.Path, text: str) -> None:
    partial = path.with_name(f".{path.name}.partial")
    with partial.open("wb") as file:
        file.write(text.encode("utf-8", "replace"))
        file.flush()
        os.fsync(file.fileno())
    partial.replace(path)


def as_text(value: Any) -> str:
    """Return a CSV field that a spreadsheet will not take for a formula."""
    text = "" if value is None else str(value)
    return "'" + text if re.match(r"\s*[=+\-@＝＋－＠]|[\t\r\n]", text) else text


def _table(rows: Iterable[Iterable[Any]]) -> str:
    out = io.StringIO()
    writer = csv.writer(out, quoting=csv.QUOTE_ALL)
    writer.writerows([as_text(value) for value in row] for row in rows)
    return out.getvalue()


def gradebook(results: list[Result], assignment: str) -> str:
    """Return the layout that Canvas imports. Canvas takes any further column for another assignment."""
    rows = [["Student", "ID", "SIS User ID", "SIS Login ID", "Section", assignment], ["Points Possible", "", "", "", "", results[0]["of"]]]
    for result in results:
        student = result["student"]
        canvas = student["id"] if student["system"] == "canvas" else ""
        for name, login in result.get("partners") or [(student["name"], result["login"])]:
            name = name.replace("Points Possible", "points possible")  # Canvas would read that row as the maximum
            rows.append([name, canvas, "", login, "", result["points"]])
    return _table(rows)


def worksheet(results: list[Result]) -> str:
    """Return a grading worksheet for a Moodle assignment, which identifies students by the number in its download."""
    header = ["Identifier", "Full name", "Grade", "Maximum Grade", "Last modified (grade)"]
    return _table([header, *([f"Participant {r['student']['id']}", r["student"]["name"], r["points"], r["of"], ""] for r in results)])


def scores(results: list[Result]) -> str:
    exercises = [f"exercise {n + 1}" for n in range(max(len(r["exercises"]) for r in results))]
    rows: list[list[Any]] = [["name", "id", "points", "of", *exercises, "file", "feedback", "notes", "checked as"]]
    for r in results:
        points = [None if r["points"] is None else e["points"] for e in r["exercises"]]
        points += [None] * (len(exercises) - len(points))
        rows.append([r["student"]["name"], r["student"]["id"], r["points"], r["of"], *points,
                     r["notebook"], r["feedback"], "; ".join(r["notes"] + _why_zero(r)), r["checked_as"]])
    return _table(rows)


def _why_zero(result: Result) -> list[str]:
    """Return a note with the first failure of a hand-in that was tested, and has no points."""
    failures = (line for entry in result["exercises"] for line in entry["lines"] if not line["held"])
    first = next(failures, None)
    if result["points"] != 0 or first is None:
        return []
    detail = next((row.strip() for row in first["detail"].splitlines() if not row.startswith("--- FAIL")), "")
    return [f"no exercise passes; not met: {first['property']}" + (f" ({detail[:300]})" if detail else "")]


def rescaled(results: list[Result]) -> list[Result]:
    """Return the results with one maximum, that of most hand-ins. The versions of a lab can have different totals."""
    most = statistics.mode([r["of"] for r in results if r["written"]] or [results[0]["of"]])
    return [r if r["of"] == most else r | {"of": most, "points": r["points"] and round(r["points"] * most / r["of"], 2)} for r in results]


def summaries(out: pathlib.Path, results: list[Result], assignment: str) -> list[str]:
    """Write the files that cover the whole class, and return their names."""
    totals = rescaled(results)
    moodle = [result for result in totals if result["student"]["system"] == "moodle"]
    texts = [gradebook(totals, assignment), worksheet(moodle) if moodle else "", scores(results), written(results)]
    files = {name: text for name, text in zip(SUMMARIES, texts) if text}
    checksums = {name: _checksum(text.encode("utf-8", "replace")) for name, text in files.items()}
    checksums |= {result["feedback"]: _checksum((out / result["feedback"]).read_bytes()) for result in results}
    write(out / CHECKSUMS, json.dumps(checksums, indent=1) + "\n")
    for name, text in files.items():
        write(out / name, text)
    return list(files)


def _checksum(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def edited(out: pathlib.Path) -> list[str]:
    """Return the files that grading again would replace, and that may not be as the grader wrote them."""
    checksums: dict[str, str] = json.loads((out / CHECKSUMS).read_bytes()) if (out / CHECKSUMS).exists() else {}
    existing = [name for name in dict.fromkeys([*SUMMARIES, *checksums]) if (out / name).is_file()]
    return [name for name in existing if checksums.get(name) != _checksum((out / name).read_bytes())]


def _tag(name: str, text: Any) -> str:
    return f"<{name}>{html.escape(str(text))}</{name}>"


def _page(title: str, body: list[str]) -> str:
    head = ['<!doctype html>\n<html lang="en">\n<meta charset="utf-8">', '<meta name="viewport" content="width=device-width">',
            """<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; img-src data:">""",
            _tag("title", title), f"<style>{STYLE}</style>"]
    return "\n".join([*head, "<main>", _tag("h1", title), *body, "</main>\n</html>\n"])


def headline(result: Result) -> str:
    return "not graded" if result["points"] is None else f"{result['points']} of {result['of']} points"


def feedback(result: Result) -> str:
    body = [_tag("p", f"{result['notebook'] or 'No notebook'}: {headline(result)}."), *(_tag("p", f"Note: {n}.") for n in result["notes"])]
    for entry in result["exercises"] if result["points"] is not None else []:
        body += [_tag("h2", f"Exercise {entry['exercise']}: {headline(entry)}"), _tag("p", entry["about"]), *exercise(entry)]
    if result["written"]:
        body += [_tag("h2", "Written answers"), _tag("p", "These answers are for a person to read. The points above do not include them.")]
    for entry in result["written"]:
        body += [_tag("p", entry["question"]), _tag("blockquote", entry["answer"] or "(no answer)")]
    return _page(f"{title(result['lab'])}: {result['student']['name']}", body)


def exercise(entry: Result) -> list[str]:
    """Return the HTML for one exercise: its properties and, if the answer is wrong, the diagram and the hints."""
    return ["<ul>", *map(_property, entry["lines"]), "</ul>", shown.diagram(entry["diagram"]), shown.hints(entry["hints"], True)]


def title(lab: int | str) -> str:
    return f"Lab {lab}" if isinstance(lab, int) else f"{lab.title()} lab"


def _property(line: dict[str, Any]) -> str:
    # A property states what should be true, so the label must say that it is a requirement and not an observation.
    if line["held"]:
        return _tag("li", f"{'Requirement met' if line['mode'] == 'always' else 'Reached'}: {line['property']}")
    verdict = _tag("strong", f"{'Requirement not met' if line['mode'] == 'always' else 'Not reached'}: {line['property']}")
    detail = _tag("pre" if "\n" in line["detail"] else "p", line["detail"]) if line["detail"] else ""
    detail += _tag("pre", line["replay"]) if line["replay"] else ""
    return f'<li><span class="failed">{verdict}</span>{detail}</li>'


def written(results: list[Result]) -> str:
    """Return a page with the class's free-text answers, question by question."""
    questions: dict[str, list[str]] = {}
    for result in results:
        for entry in result["written"]:
            link = f'<h3><a href="{html.escape(result["feedback"])}">{html.escape(result["student"]["name"])}</a></h3>'
            questions.setdefault(entry["question"], []).append(link + _tag("blockquote", entry["answer"] or "(no answer)"))
    body = [part for question, answers in questions.items() for part in (_tag("h2", question), *answers)]
    return _page(f"{title(results[0]['lab'])}: written answers", body)
