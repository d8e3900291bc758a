"""Lab 13: the reference answers, and wrong answers with the property that each must violate."""

from typing import Any

from solutions import Wrong

NODES = 7

PREDICT = """lab.predict(
    once=["crash-stop", "omissions", "crash-recovery", "lies"],
    flood=["lies"],
    vote=["late messages"],
)"""


def answer_1(given: Any) -> dict[int, int]:
    return {given.sender: len(given.receivers)}


def _chain(sender: int, crashes: int) -> dict[int, int]:
    """Return crashes with which each node passes the message only to the next one."""
    return {(sender + step) % NODES: 1 for step in range(crashes)}


def answer_2(given: Any) -> dict[int, int]:
    return _chain(given.sender, given.delays - 1)


def _uninformed(given: Any) -> set[int]:
    return set(range(NODES)) - {given.sender, *given.receivers}


def answer_3(given: Any) -> dict[int, set[int]]:
    return {node: _uninformed(given) for node in [given.sender, *given.receivers]}


def answer_4(given: Any) -> tuple[int, int]:
    return given.start + 13, given.start + 17  # the first copy arrives after 10 ms, and the relayed ones after 20 ms


def _tipped(given: Any, unheard: tuple[int, ...]) -> set[tuple[int, int]]:
    """Return late messages from n0 to some nodes, and one more for each node that must retreat."""
    heard = [node for node in range(1, 6) if node not in unheard]
    relays = {(next(other for other in heard if other != node), node) for node in given.retreating}
    return {(0, node) for node in unheard} | relays


def answer_5(given: Any) -> set[tuple[int, int]]:
    return _tipped(given, (1, 2))


def _only_relays(given: Any) -> set[tuple[int, int]]:
    return {(sender, node) for node in given.retreating for sender in [other for other in range(1, 6) if other != node][:3]}


_REACHES = "the message reaches your nodes, and no other"
_ON_TIME = "your node gets the message at your time"
_TWICE = "the node delivers the message twice"
_SPLIT = "your nodes retreat, and the others attack"

WRONG = {
    1: [
        Wrong(lambda g: {g.sender: len(g.receivers) + 1}, _REACHES, "the sender is counted as a receiver"),
        Wrong(lambda g: {max(g.receivers): 1}, _REACHES, "a receiver sends nothing, so its crash changes nothing"),
        Wrong(lambda g: answer_1(g) | {max(g.receivers): 1}, "one node crashes", "the second crash is needless"),
    ],
    2: [
        Wrong(lambda g: {g.sender: 1}, _ON_TIME, "the first relay reaches everyone"),
        Wrong(lambda g: _chain(g.sender, g.delays), _ON_TIME, "the last message delay needs no crash"),
        Wrong(lambda g: answer_2(g) | {g.receiver: 1}, "no fewer crashes would do", "the receiver need not crash"),
    ],
    3: [
        Wrong(lambda g: {g.sender: _uninformed(g)}, _REACHES, "the receivers relay the message"),
        Wrong(lambda g: {node: _uninformed(g) for node in g.receivers}, _REACHES, "the sender reaches everyone"),
        Wrong(lambda g: answer_3(g) | {node: set(range(NODES)) - {node} for node in g.receivers}, "no fewer omissions would do",
              "the messages among the informed nodes do no harm"),
    ],
    4: [
        Wrong(lambda g: (g.start + 5, g.start + 15), _TWICE, "the node misses the first copy"),
        Wrong(lambda g: (g.start + 15, g.start + 25), _TWICE, "the node misses the relayed copies"),
        Wrong(lambda g: (g.start + 25, g.start + 28), _TWICE, "no copy arrives after the restart"),
    ],
    5: [
        Wrong(lambda g: {(0, node) for node in g.retreating}, _SPLIT, "all receivers count the same five values"),
        Wrong(lambda g: _tipped(g, (1,)), _SPLIT, "two missing values of five are no majority"),
        Wrong(_only_relays, "no fewer late messages would do", "a late message of n0 counts in every vote"),
    ],
}
