"""Looks students up in a class list, by the names and addresses that a learning platform gives them."""

import collections
import re
import unicodedata

from labkit.variants import Course, normalized

GERMAN = str.maketrans({"ä": "ae", "ö": "oe", "ü": "ue"})
UNDECOMPOSED = str.maketrans({"ø": "o", "ł": "l", "đ": "d", "ð": "d", "ı": "i", "æ": "ae", "œ": "oe", "þ": "th"})


def _words(name: str) -> list[str]:
    return re.sub(r"[,._\-]", " ", unicodedata.normalize("NFKC", name).casefold()).split()


def _letters(word: str) -> str:
    return "".join(c for c in word if unicodedata.category(c)[0] in "LMN" and c != "ʼ")


def _exact(name: str) -> set[str]:
    """Return a name's letters, starting at each of its words. Canvas writes "O'Brien, Zoë" as obrienzoë, and Moodle as Zoë OBrien."""
    words = [_letters(word) for word in _words(name)]
    return {"".join(words[i:] + words[:i]) for i in range(len(words))} - {""}


def _unaccented(text: str) -> str:
    return re.sub(r"[\u0300-\u036f]", "", unicodedata.normalize("NFD", text.translate(UNDECOMPOSED)))


def _loose(name: str) -> set[str]:
    """Return the forms of _exact as a system without accents writes them."""
    return {_unaccented(form) for text in _exact(name) for form in (text, text.translate(GERMAN))}


def _loose_words(name: str) -> list[set[str]]:
    """Return a name's words without punctuation, once for each way of writing it without accents."""
    words = {_letters(word) for word in _words(name)} - {""}
    return [{_unaccented(word) for word in words}, {_unaccented(word.translate(GERMAN)) for word in words}]


def _spellings(name: str) -> set[str]:
    """Return the ways in which a class list may have spelled a name. Version 0.3 kept only a hash of that spelling."""
    words = name.replace(",", " ").split()
    orders = {name} | {f"{' '.join(words[i:])}{comma} {' '.join(words[:i])}" for i in range(1, len(words)) for comma in ("", ",")}
    return orders | {text[:i] + mark + text[i:] for text in orders for i in range(1, len(text)) for mark in "'’"}


class ClassList:
    """Each method returns the places of the students who match."""

    def __init__(self, course: Course) -> None:
        self.course = course
        self.exact: dict[str, set[int]] = collections.defaultdict(set)
        self.loose: dict[str, set[int]] = collections.defaultdict(set)
        self.ids = {place: ids[0] for place, (ids, _) in enumerate(course.listed) if ids}  # by place; lookups add those of version 0.3
        for place, (_, names) in enumerate(course.listed):
            for name in names:
                for form in _exact(name):
                    self.exact[form].add(place)
                for form in _loose(name):
                    self.loose[form].add(place)

    def by_id(self, *ids: str) -> set[int]:
        places = set()
        for text in ids:
            if (place := self.course.place(text)) is not None:
                places.add(place)
                self.ids.setdefault(place, text)
        return places

    def by_name(self, name: str) -> set[int]:
        places = {place for form in _exact(name) for place in self.exact.get(form, ())} | self.by_id(*sorted(_spellings(name[:100])))
        return places or {place for form in _loose(name) for place in self.loose.get(form, ())}

    def by_mailbox(self, address: str) -> set[int]:
        """Look up an email address without its +tag, and the part before the @ as a login or a name."""
        mailbox, at, domain = address.partition("@")
        mailbox = mailbox.partition("+")[0]
        return (self.by_id(f"{mailbox}@{domain}") or self.by_id(mailbox) or self.by_name(mailbox)) if at else set()

    def resembles(self, name: str, place: int) -> bool:
        """Report whether a name is a student's name with words added or left out."""
        names = self.course.listed[place][1] if place < len(self.course.listed) else []
        listed = [words for other in names for words in _loose_words(other)]
        return any(len(words & other) >= 2 and (words <= other or other <= words) for words in _loose_words(name) for other in listed)

    def is_alias(self, text: str, place: int) -> bool:
        """Report whether a text is a student's name, or the part of their address before the @. Another student may own it."""
        ids = self.course.listed[place][0] if place < len(self.course.listed) else []
        return normalized(text) in {listed.partition("@")[0] for listed in ids} or place in self.by_name(text)

    def includes_id(self, name: str, place: int) -> bool:
        """Report whether a word of a name is a student's id."""
        return place in self.by_id(*_words(name), *name.split("_"))
