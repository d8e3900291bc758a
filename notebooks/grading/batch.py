"""The program behind lightcone lab grade: grades a folder of hand-ins in parallel, and resumes where it was interrupted."""

import argparse
import collections
import concurrent.futures
import contextlib
import fcntl
import hashlib
import json
import os
import pathlib
import signal
import sys
import threading
from collections.abc import Iterator
from typing import NoReturn

import lightcone
from labkit.variants import Course, normalized

from . import checker, course, golab, gradescope, handin, identity, machine, notebook, outputs, roster, simulator, threadslab
from .checker import printable
from .identity import Identity
from .outputs import Result
from .session import Limits

USAGE, UNFINISHED = 2, 4  # the exit codes of the lightcone command


class Invalid(Exception):
    """The batch cannot be graded as it was given."""


Lab = notebook.NotebookLab | golab.GoLab


class Batch:
    """Grades the students of one lab, and saves each result as soon as it is known."""

    def __init__(self, out: pathlib.Path, lab: Lab, identities: dict[roster.Student, Identity], settings: object) -> None:
        self.out, self.lab, self.identities = out, lab, identities
        files = sorted(file for file in course.NOTEBOOKS.rglob("*") if file.is_file())
        self.settings = _digest(repr((lab.lab, settings)), [pathlib.Path(lightcone.command()), *files])

    def result(self, student: roster.Student, files: list[pathlib.Path]) -> tuple[Result, bool]:
        """Return a student's result, and whether it was saved by an earlier run with the same inputs."""
        saved, who = self.out / "results" / f"{student.slug()}.json", self.identities[student]
        graded = notebook.candidates(files) + golab.candidates(files)
        inputs = _digest(repr((self.settings, student, who, [file.name for file in files])), graded)
        result, resumed = _load(saved), True
        if result.get("inputs") != inputs:
            result, resumed = _graded(self.lab, student, files, who), False
            if result.get("unfinished"):  # the next run tries again
                saved.unlink(missing_ok=True)
            else:
                outputs.write(saved, json.dumps({"inputs": inputs} | result, indent=1) + "\n")
        outputs.write(self.out / result["feedback"], outputs.feedback(result))
        return result, resumed


def _graded(lab: Lab, student: roster.Student, files: list[pathlib.Path], who: Identity) -> Result:
    """Return a student's result. If the grader failed, the result has no points and is marked as unfinished."""
    try:
        result = lab.grade(files, who)
        faults = machine.faults(result["exercises"])
    except Exception as problem:
        result = lab.grade([], who) | {"notes": []}
        faults = [str(problem) if isinstance(problem, OSError) else f"{type(problem).__name__}: {problem}"]
    if faults:
        notes = [f"the grader failed: {fault}" for fault in faults]
        if result["points"] is not None and len(faults) < len(result["exercises"]):
            notes.append(f"the other exercises earn {result['points']} points")
        result |= {"points": None, "unfinished": True, "notes": result["notes"] + notes}
    return result | {
        "student": {"name": printable(student.name), "id": printable(student.id), "system": student.system}, "lab": lab.lab,
        "notebook": printable(result["notebook"]), "feedback": f"feedback/{student.slug()}.html",
        "checked_as": printable(who.id or "") if isinstance(lab, notebook.NotebookLab) else "",
        "notes": list(map(printable, result["notes"]))}


def _digest(text: str, files: list[pathlib.Path]) -> str:
    digest = hashlib.sha256(ascii(text).encode())
    for file in files:
        with contextlib.suppress(OSError), file.open("rb") as data:
            digest.update(hashlib.sha256(data.read(handin.FILE_BYTES + 1)).digest())
    return digest.hexdigest()


def _load(path: pathlib.Path) -> Result:
    try:
        return dict(json.loads(path.read_bytes()))
    except (OSError, ValueError, TypeError):
        return {}


def _common_lab(students: dict[roster.Student, list[pathlib.Path]], go_labs: list[str]) -> str:
    """Return the lab that most students handed in."""
    votes: collections.Counter[str] = collections.Counter()
    problem = ""
    for files in students.values():
        claimed = {golab.package(file) for file in golab.candidates(files)} & set(go_labs)
        for file in notebook.candidates(files):
            try:
                claimed.add(str(handin.read(file).lab or ""))
            except handin.Unreadable as unreadable:
                problem = f" ({printable(file.name)}: {unreadable})"
        votes.update(lab for lab in claimed if lab)
    ranked = votes.most_common(2)
    if not ranked:
        raise Invalid(f"no hand-in says which lab it is{problem}; give the lab's number or name with --lab, "
                      "and for a lab of your own pass --course or its folder")
    if len(ranked) == 2 and ranked[0][1] == ranked[1][1]:
        raise Invalid(f"as many hand-ins are for lab {ranked[0][0]} as for lab {ranked[1][0]}; choose one with --lab")
    return ranked[0][0]


@contextlib.contextmanager
def _claimed(out: pathlib.Path, slugs: set[str]) -> Iterator[None]:
    """Create the output folder for the given students, and keep other graders out of it."""
    absent = [saved for saved in (out / "results").glob("*.json") if saved.stem not in slugs]
    if others := sorted(saved.stem for saved in absent if _load(saved).get("notebook") != ""):  # a stray file has no grade to lose
        raise Invalid(f"{out} holds the result of {others[0]}, who is not in this batch and would be missing from the gradebook; "
                      f"choose another folder with --out, or delete that student's files in {out}")
    if out.exists() and any(out.iterdir()) and not (out / roster.MARK).exists():
        raise Invalid(f"{out} holds other files; choose a new or empty folder with --out")
    out.mkdir(parents=True, exist_ok=True)
    with (out / roster.MARK).open("w") as mark:
        try:
            fcntl.flock(mark, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Invalid(f"another grader is writing to {out}; wait for it, or choose another folder with --out") from None
        if edited := outputs.edited(out):
            raise Invalid(f"{out / edited[0]} has been edited, or is from an earlier version; "
                          "move it, or choose another folder with --out")
        for name in ("results", "feedback"):
            (out / name).mkdir(exist_ok=True)
        for name in (*outputs.SUMMARIES, outputs.CHECKSUMS):  # an interrupted run must not leave an outdated gradebook
            (out / name).unlink(missing_ok=True)
        yield


def _course(options: argparse.Namespace, files: list[pathlib.Path]) -> Course:
    if options.course:
        try:
            return Course.read(pathlib.Path(options.course)).for_teacher()
        except ValueError as problem:
            raise Invalid(f"--course: {problem}") from None
    for file in notebook.candidates(files):
        with contextlib.suppress(handin.Unreadable):
            if handin.read(file).course:
                raise Invalid(f"{printable(file.name)} is from a student folder, whose parameters depend on the course; "
                              "pass the teacher folder's course.json as --course")
    return Course()


def _lab(options: argparse.Namespace, name: str, taught: Course, scratch: pathlib.Path) -> Lab:
    seeds, limits = range(options.first, options.last + 1), Limits(options.seconds, options.megabytes)
    if name.isdigit():
        return notebook.NotebookLab(int(name), taught, checker.Checker(scratch, seeds, limits))
    if not (course.NOTEBOOKS / name).is_dir():
        raise Invalid(options.without_go)
    return threadslab.grader(course.NOTEBOOKS / name, scratch, seeds, limits)


def grade_submission(options: argparse.Namespace) -> int:
    """Grade the one submission of a Gradescope autograder, and return the exit code."""
    submission, taught = gradescope.Submission(options.path), _course(options, [])
    name = options.lab or submission.lab(taught.labs)
    if not name:
        examples = ", ".join(f'"Lab {lab}"' if lab.isdigit() else f'"{lab}"' for lab in taught.labs)
        submission.hold([f"the assignment's title, {submission.title!r}, names no lab; the teacher must add one of {examples}"])
        return UNFINISHED
    submission.hold(["the grader did not finish"])  # this stays if the grader fails or is killed
    files = roster.files(submission.folder)
    with simulator.installed() as scratch:
        lab = _lab(options, name, taught, scratch)
        student = submission.student
        who = identity.of_class(taught, {student: lab.claim(files)}, options.matches)[student]
        result = _graded(lab, student, files, who)
    if result.get("unfinished") or result.get("held"):
        submission.hold(result["notes"])
        print(f"lightcone: not graded: {'; '.join(result['notes'])}", file=sys.stderr)
        return UNFINISHED
    submission.report(result)
    return 0


def _is_stray(student: roster.Student, files: list[pathlib.Path], folder: pathlib.Path) -> bool:
    """Report whether a hand-in has only loose files that cannot be graded, and that no platform has named."""
    is_loose = all(file.parent == folder for file in files)
    return is_loose and not student.system and not notebook.candidates(files) + golab.candidates(files)


def grade(options: argparse.Namespace) -> int:
    """Grade a hand-in or a folder of hand-ins, and return the exit code."""
    students = roster.find(options.path)
    files = [file for own in students.values() for file in own]
    if not notebook.candidates(files) + golab.candidates(files):
        raise Invalid(f"{options.path}: found no .ipynb or .go file, want a hand-in or an unpacked folder of hand-ins")
    known = {normalized(student.id) for student in students}
    if unknown := [hand_in for hand_in in options.matches if normalized(hand_in) not in known]:
        raise Invalid(f"--match: no hand-in has the id {', '.join(map(repr, unknown))}; use the column id of scores.csv")
    name = options.lab or _common_lab(students, options.go_labs)
    taught = _course(options, files if name.isdigit() else [])
    single = f"-{next(iter(students)).slug()}" if len(students) == 1 else ""  # so that it does not replace the class's gradebook
    out = pathlib.Path(options.out or f"out/grades-{f'lab{int(name):02d}' if name.isdigit() else name}{single}")
    with simulator.installed() as scratch:
        lab = _lab(options, name, taught, scratch)
        claims = {student: lab.claim(own) for student, own in students.items()}
        # A stray ada.zip or ada.pdf gets a row, but must not make ada_lab9.ipynb look like a copy.
        rivals = {student: claims[student] for student, own in students.items() if not _is_stray(student, own, options.path)}
        identities = identity.of_class(taught, claims, options.matches) | identity.of_class(taught, rivals, options.matches)
        settings = options.first, options.last, options.seconds, options.megabytes, taught.key, taught.students
        with _claimed(out, {student.slug() for student in students}):
            results = _in_parallel(Batch(out, lab, identities, settings), students, options.workers)
            for student, result in zip(students, results):
                result["login"] = printable(identity.login(taught, identities, student))
                if len(student.authors) > 1:
                    result["partners"] = [(printable(author.name), printable((author.ids or [""])[-1])) for author in student.authors]
                if not students[student] and (links := roster.links(options.path, student)):
                    result["notes"] = [f"held for the teacher: {printable(links[0].name)} is a symbolic link; replace it with the file"]
            for partial in out.glob("**/.*.partial"):  # left by an interrupted run
                partial.unlink()
            names = outputs.summaries(out, results, options.assignment or outputs.title(lab.lab))
    totals = outputs.rescaled(results)
    points = [result["points"] for result in totals if result["points"] is not None]
    mean = f", mean {sum(points) / len(points):.1f} of {totals[0]['of']} points" if points else ""
    seeds = f"1..{lab.runs}" if isinstance(lab, golab.GoLab) else f"{options.first}..{options.last}"
    print(f"lab {name}: graded {len(points)} of {len(results)} hand-ins with seeds {seeds}{mean}")
    for result in results:
        for note in result["notes"]:
            print(f"  {result['student']['name']}: {note}")
    print(f"files in {out}: {' '.join(names)} feedback/ results/")
    if unfinished := sum(bool(result.get("unfinished")) for result in results):
        print(f"lightcone: the grader failed on {unfinished} of {len(results)} hand-ins, whose grades are empty; "
              "run the same command again to retry them", file=sys.stderr)
        return UNFINISHED
    return 0


def _in_parallel(batch: Batch, students: dict[roster.Student, list[pathlib.Path]], workers: int) -> list[Result]:
    pool = concurrent.futures.ThreadPoolExecutor(workers)
    futures = [pool.submit(batch.result, *entry) for entry in students.items()]
    try:
        for done, future in enumerate(concurrent.futures.as_completed(futures), 1):
            result, resumed = future.result()
            earlier = " (graded earlier)" if resumed else ""
            print(f"[{done}/{len(futures)}] {result['student']['name']}: {outputs.headline(result)}{earlier}", file=sys.stderr, flush=True)
    except OSError as problem:
        _abort(USAGE, f"lightcone: {problem}; fix this and run the same command again to resume")
    pool.shutdown()
    return [future.result()[0] for future in futures]


def _abort(code: int, message: str) -> NoReturn:
    """Exit at once, so that no worker saves a result that the interruption spoiled. The children's lifelines close."""
    with contextlib.suppress(OSError):
        os.write(2, f"{message}\n".encode(errors="replace"))
    os._exit(code)


def stop_with_parent(message: str) -> None:
    """Exit with a message on an interrupt, or when standard input closes."""
    def interrupt(*_: object) -> None:
        _abort(UNFINISHED, message)

    def follow_parent() -> None:
        os.read(0, 1)
        interrupt()

    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, interrupt)
    lightcone._results.cleanup()  # unused here, and an interruption would leave it behind
    threading.Thread(target=follow_parent, daemon=True).start()


def main() -> int:
    """Grade with the options that the lightcone command passes as one JSON argument. Stop when standard input closes."""
    options = argparse.Namespace(**json.loads(sys.argv[1]))
    options.path = pathlib.Path(options.path)
    stop_with_parent("interrupted; run the same command again to resume")
    try:
        return (grade_submission if options.gradescope else grade)(options)
    except (Invalid, golab.Unavailable, roster.Ambiguous, OSError, lightcone.Refused) as problem:
        print(f"lightcone: {problem}", file=sys.stderr)
        return USAGE
