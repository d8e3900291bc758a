"""Finds the hand-ins in a folder, and takes each student's name and id from the downloads of Canvas, Moodle and Gradescope."""

import dataclasses
import hashlib
import os
import pathlib
import re
from typing import NamedTuple

# The patterns follow Canvas's lib/content_zipper.rb and Moodle's mod/assign/classes/downloader.php.
CANVAS = re.compile(r"(?P<name>.*?)_(?:(?:LATE|late)_)?(?P<id>\d+)_(?P<upload>\d+)_.+", re.DOTALL)
CANVAS_ANONYMOUS = re.compile(r"(?:LATE_)?(?P<name>(?P<id>anon_[A-Za-z0-9]{5}))_(?P<upload>\d+)_.+", re.DOTALL)
MOODLE = re.compile(r"(?P<name>.*?)_(?P<id>\d+)_assignsubmission_.*", re.DOTALL)
# Moodle's word for a student in an anonymous download, in some of its languages.
PARTICIPANT = re.compile(r"(?i)participante?|partecipante|teilnehmer(in)?|deelnemer|uczestnik")
NAMELESS = re.compile(r"(?i)(\d\d-[a-z-]+|lab[ _-]?\d*|notebook|untitled\d*|submission(_\d+)?)( ?\(\d+\))?")
IGNORED = re.compile(r"\.(?! )|__MACOSX|__pycache__")  # a student with only one name may have "." as their first name in Moodle
EXTENSION = re.compile(r"(?i)(?<=.)(\.ipynb)?\.(tar\.(gz|bz2|xz|zst)|[^.]+)$")  # a browser may add a second one: ada.ipynb.json
METADATA = "submission_metadata.yml"  # of an export from Gradescope
MARK = ".lightcone-grades"  # this file marks an output folder


class Ambiguous(Exception):
    """The names of the files do not tell the students apart."""


class Account(NamedTuple):
    """What a platform says about one author of a hand-in."""

    name: str
    ids: tuple[str, ...]


@dataclasses.dataclass(frozen=True)
class Student:
    name: str
    id: str
    system: str  # canvas, anonymous (from Canvas), moodle, gradescope, or "" if the name follows no pattern
    authors: tuple[Account, ...] = ()  # from Gradescope
    hidden: bool = False  # Moodle has replaced the name

    def is_anonymous(self) -> bool:
        """Report whether only the notebook itself says whose hand-in this is."""
        if self.system == "gradescope":
            return not self.authors
        return self.hidden or self.system == "anonymous" or not self.system and bool(NAMELESS.fullmatch(self.name))

    def accounts(self) -> tuple[Account, ...]:
        if self.system == "moodle":  # the number changes with each assignment, so only a grading worksheet lists it
            return (Account("" if self.hidden else self.name, (f"participant {self.id}",)),)
        if self.system == "gradescope":
            return self.authors
        return (Account("" if self.is_anonymous() else self.name, (self.id,)),)

    def slug(self) -> str:
        """Return a safe file name. It has a hash unless it is the exact id in lower case, so no two students share one."""
        text = f"{self.name}-{self.id}" if self.system else self.id
        if not self.system and re.fullmatch(r"[a-z0-9][a-z0-9_-]{0,59}", text):
            return text
        digest = hashlib.sha256(os.fsencode(f"{self.system}:{self.id}")).hexdigest()[:8]
        return f"{re.sub(r'[^A-Za-z0-9]+', '-', text)[:60].strip('-') or 'student'}.{digest}"


def identify(name: str, is_folder: bool) -> Student:
    for system, pattern in (("moodle", MOODLE), ("anonymous", CANVAS_ANONYMOUS), ("canvas", CANVAS)):
        if found := pattern.fullmatch(name):
            return Student(found["name"], found["id"], system, hidden=system == "moodle" and bool(PARTICIPANT.fullmatch(found["name"])))
    name = name if is_folder else EXTENSION.sub("", name)
    return Student(name, name, "")


def on_gradescope(users: list[dict[str, str]]) -> Student:
    """Return the student of a submission with these users, each of which may have a name, an email and a sid."""
    authors = tuple(Account(str(user.get("name") or ""), tuple(str(user[key]) for key in ("email", "sid") if user.get(key)))
                    for user in users)
    ids = [text for author in authors for text in author.ids]
    return Student(", ".join(author.name for author in authors), ids[0] if ids else "submission", "gradescope", authors)


def _exported(folder: pathlib.Path) -> dict[str, Student]:
    """Return the students in an export of Gradescope's submissions, by folder name."""
    file = folder / METADATA
    text = file.read_text(encoding="utf-8", errors="replace") if file.is_file() else ""
    students = {}
    for name, block in re.findall(r"(?m)^(submission_\d+):\n(?:  .*\n)*?  :submitters:\n((?:  [ -] .*\n?)+)", text):
        users = [dict(re.findall(r"""(?m):(name|sid|email): *['"]?(.*?)['"]?$""", user)) for user in block.split("  - ")[1:]]
        students[name] = on_gradescope(users)
    return students


def find(path: pathlib.Path) -> dict[Student, list[pathlib.Path]]:
    """Return each student's files, the latest Canvas upload first. Symbolic links inside a folder are not followed."""
    if not path.is_dir():
        in_moodle = MOODLE.fullmatch(path.absolute().parent.name)
        return {identify(in_moodle[0] if in_moodle else path.name, False): [path]}
    if MOODLE.fullmatch(path.absolute().name):
        return {identify(path.absolute().name, True): files(path)}
    students: dict[tuple[str, str], tuple[Student, list[pathlib.Path]]] = {}
    exported = _exported(path)
    for entry in sorted(_entries(path) + _links(path)):
        student = exported.get(entry.name) or identify(entry.name, entry.is_dir())
        if entry.name != METADATA:
            first, own = students.setdefault((student.system, student.id), (student, []))
            if first != student:
                raise Ambiguous(f"{entry} reads as a download from {student.system.title()} with the id {student.id}, which {first.name} "
                                "has too; rename each hand-in to its student's login")
            own.extend([] if entry.is_symlink() else files(entry))
    names = [student.name for student, _ in students.values() if student.system == "moodle"]
    hidden = len(names) > 2 and len(set(names)) == 1  # an anonymous download in another language
    return {dataclasses.replace(student, hidden=student.hidden or hidden and student.system == "moodle"):
            sorted(own, key=_upload, reverse=True) for student, own in students.values()}


def _upload(file: pathlib.Path) -> int:
    found = CANVAS_ANONYMOUS.fullmatch(file.name) or CANVAS.fullmatch(file.name)
    return int(found["upload"]) if found else 0


def _entries(folder: pathlib.Path) -> list[pathlib.Path]:
    return [e for e in sorted(folder.iterdir()) if not (IGNORED.match(e.name) or e.is_symlink() or os.path.exists(e / MARK))]


def _links(folder: pathlib.Path) -> list[pathlib.Path]:
    return [e for e in sorted(folder.iterdir()) if e.is_symlink() and not IGNORED.match(e.name)]


def links(folder: pathlib.Path, student: Student) -> list[pathlib.Path]:
    """Return the symbolic links in a folder of hand-ins that have a student's name."""
    return [link for link in _links(folder) if identify(link.name, link.is_dir()).id == student.id] if folder.is_dir() else []


def files(path: pathlib.Path) -> list[pathlib.Path]:
    """Return the files in a hand-in, at any depth."""
    try:
        return [file for entry in _entries(path) for file in files(entry)] if path.is_dir() else [path] if path.is_file() else []
    except OSError:  # reported as a student without a notebook
        return []
