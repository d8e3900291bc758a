"""Decides whose parameters a hand-in is checked with. The id in a notebook is only a claim: a copied notebook has its author's id."""

import dataclasses
import shlex
from collections.abc import Mapping

from labkit.variants import Course, normalized

from .classlist import ClassList
from .roster import Account, Student


@dataclasses.dataclass(frozen=True)
class Identity:
    id: str | None  # None if the hand-in is held for the teacher
    note: str = ""
    is_confirmed: bool = False  # the teacher gave the id with --match


def _same(course: Course, a: str, b: str) -> bool:
    return normalized(a) == normalized(b) or course.place(a) is not None and course.place(a) == course.place(b)


def _has(claimed: str) -> str:
    return f"the notebook has the id {claimed!r}" if claimed.strip() else "the notebook has no student id"


def _overruled(course: Course, claimed: str, actual: str) -> Identity:
    if _same(course, claimed, actual):
        return Identity(claimed)
    return Identity(actual, f"{_has(claimed)}, and was checked with the parameters of the student with the id {actual!r}")


def _held(student: Student, claimed: str, why: str) -> Identity:
    option = shlex.quote(f"{student.id}=ID")
    return Identity(None, f"held for the teacher: {why}; {_has(claimed)}; to grade it, pass --match {option} with the student's id")


def _as_shown(student: Student, claimed: str) -> str:
    """Say how to grade a notebook with its own id. An honest student's answers are for that id's parameters, and for no others."""
    option = shlex.quote(f"{student.id}={claimed}")
    return f"to grade it with the parameters that the notebook showed, pass --match {option}"


def _held_unlisted(student: Student, claimed: str, why: str) -> Identity:
    return Identity(None, f"held for the teacher: {why}; {_has(claimed)}, which is not in the class list; {_as_shown(student, claimed)}")


def _own_id(student: Student, claimed: str) -> bool:
    """Report whether the platform itself knows the student by the notebook's id."""
    ids = {normalized(text) for account in student.accounts() for text in account.ids}
    return bool(claimed.strip()) and normalized(claimed) in ids | {text.partition("@")[0] for text in ids}


def _candidates(listed: ClassList, account: Account) -> tuple[set[int], bool]:
    """Return the places that an account may stand for, and whether an id says so. Contradicting names give several places."""
    by_id = [places for places in map(listed.by_id, account.ids) if places]
    evidence = by_id or [places for places in map(listed.by_mailbox, account.ids) if places]
    evidence = evidence + [places for places in [listed.by_name(account.name)] if places]
    if not evidence:
        return set(), False
    return set.intersection(*evidence) or set.union(*evidence), bool(by_id)


def _may_own(listed: ClassList, student: Student, place: int) -> bool:
    """Report whether a hand-in that matches no student may be from the student at a place."""
    # A word of a file name may be a login. A word of a name from a platform is a name, which others share.
    is_named_after_id = not student.system and listed.includes_id(student.name, place)
    return student.is_anonymous() or is_named_after_id or listed.resembles(student.name, place)


def _in_class_list(listed: ClassList, student: Student, claimed: str) -> tuple[Identity, int | None, bool]:
    """Return a hand-in's identity, its place in the class list, and whether an id from the platform confirms that place."""
    course = listed.course
    place = course.place(claimed)
    is_unlisted = place is None and bool(claimed.strip())
    held = _held_unlisted if is_unlisted else _held
    found = [_candidates(listed, account) for account in student.accounts()]
    places, by_id = next((match for match in found if match[0] == {place}), (set().union(*(match[0] for match in found)), False))
    by_id = by_id or len(found) == 1 and found[0][1]
    if len(places) > 1:
        ids = " and ".join(repr(listed.ids[other]) for other in sorted(places))
        return held(student, claimed, f"it matches the students {ids}"), None, False
    if not places:
        if place is not None and _may_own(listed, student, place):
            return Identity(claimed, f"the notebook was checked with its own id, {claimed!r}"), place, False
        why = "it is anonymous" if student.is_anonymous() else f"{student.name!r} is not in the class list"
        return held(student, claimed, why), None, False
    owner = min(places)
    if place is None and student.system == "gradescope" and _own_id(student, claimed):
        return Identity(claimed), owner, by_id
    if is_unlisted:  # a mistyped id, or a namesake who is not listed
        return held(student, claimed, f"it matches the student {listed.ids[owner]!r}"), None, False
    if place is not None and place != owner:  # a copy, unless one of the two students is easily taken for the other
        if listed.is_alias(claimed, owner) or not by_id and listed.resembles(student.name, place):
            why = f"it matches the student {listed.ids[owner]!r}, but its id selects the parameters of a student with a similar name or id"
            note = f"held for the teacher: {why}; {_as_shown(student, claimed)}; if it is a copy, pass the student's own id instead"
            return Identity(None, note), None, False
    return _overruled(course, claimed, listed.ids[owner]), owner, by_id


def _with_class_list(course: Course, claims: Mapping[Student, str]) -> dict[Student, Identity]:
    listed = ClassList(course)
    found = {student: _in_class_list(listed, student, claimed) for student, claimed in claims.items()}
    identities = {}
    for student, (who, place, by_id) in found.items():
        rivals = [other for other in found if other != student and place is not None and found[other][1] == place]
        if not student.is_anonymous():  # an anonymous copy does not put its author in doubt
            rivals = [other for other in rivals if not other.is_anonymous()]
        if rivals and not by_id:
            who = _held(student, claims[student], f"the hand-in {rivals[0].id!r} matches the same student")
        identities[student] = who
    return identities


def _without_class_list(course: Course, claims: Mapping[Student, str], student: Student) -> Identity:
    claimed = claims[student]
    others = [other for other in claims if other != student]
    rivals = [other for other in others if claimed.strip() and _same(course, claims[other], claimed)]
    if _own_id(student, claimed) or not claimed.strip() and not course.key:
        return Identity(claimed)
    if student.system == "gradescope" and claimed.strip() and not student.is_anonymous():
        return _held(student, claimed, "its id is not one of the account's, and the course has no class list")
    if not claimed.strip() or any(_own_id(other, claimed) for other in others):
        return _held(student, claimed, "it is anonymous") if student.is_anonymous() else _overruled(course, claimed, student.id)
    if rivals:
        return _held(student, claimed, f"the hand-in {rivals[0].id!r} has the same id")
    return Identity(claimed, "" if student.system else f"the notebook was checked with its own id, {claimed!r}")


def of_class(course: Course, claims: Mapping[Student, str], matches: Mapping[str, str] | None = None) -> dict[Student, Identity]:
    """Return the identities in a batch, given the id that each hand-in claims, and the teacher's ids for some hand-ins."""
    chosen = {normalized(hand_in): text for hand_in, text in (matches or {}).items()}
    if course.students:
        identities = _with_class_list(course, claims)
    else:
        identities = {student: _without_class_list(course, claims, student) for student in claims}
    for student, claimed in claims.items():
        if text := chosen.get(normalized(student.id)):
            if course.students and course.place(text) is None and not _same(course, text, claimed):
                identities[student] = _held(student, claimed, f"--match gives it the id {text!r}, which is not in the class list")
            else:
                identities[student] = dataclasses.replace(_overruled(course, claimed, text), is_confirmed=True)
    return identities


def _submitter(course: Course, student: Student, who: Identity) -> str:
    """Return the login of a student whom Gradescope names. The id from --match may be mistyped, or another student's."""
    ids = [text for author in student.authors for text in author.ids]
    if who.id and (not who.is_confirmed or any(_same(course, who.id, text) for text in ids)):
        return who.id
    return next((author.ids[-1] for author in student.authors if author.ids), "")  # the student number, or else the address


def login(course: Course, identities: Mapping[Student, Identity], student: Student) -> str:
    """Return the login that gets a hand-in's grade, or "" if it is not known or the platform needs none."""
    who = identities[student]
    if not student.system:
        return student.id
    if student.authors:
        return _submitter(course, student, who)
    if student.system not in ("anonymous", "gradescope") or not who.id:
        return ""
    # Only the id says whose hand-in this is. It is a mistyped one if it is not listed, and may be if another hand-in has it too.
    is_unlisted = bool(course.students) and course.place(who.id) is None
    is_shared = any(other != student and rival.id and _same(course, rival.id, who.id) for other, rival in identities.items())
    return "" if is_unlisted or is_shared else who.id
