"""Lab 13, failure models: which failures can a broadcast survive?"""

import itertools
from collections.abc import Iterable
from typing import Any

from labkit.variants import LEVELS
from labs import Hint, Report, exercise, too, want, want_number, want_set, whole
from support import lab13

NODES = 7  # in exercises 1 to 3


def _names(nodes: Iterable[int]) -> str:
    return ", ".join(f"n{node}" for node in sorted(nodes)) or "none"


def _want_by_node(answer: Any, form: str) -> None:
    is_node = isinstance(answer, dict) and all(whole(node) and 0 <= node < NODES for node in answer)
    want(is_node, answer, f"a dict from node numbers, 0 to {NODES - 1}, to {form}")


def _want_crashes(answer: Any) -> None:
    _want_by_node(answer, "numbers of sends")
    for sends in answer.values():
        want(whole(sends) and 1 <= sends < NODES, sends, f"a number of sends from 1 to {NODES - 1}")


def _partial(level: int) -> dict[str, Any]:
    sender = level % NODES
    receivers = [(sender + step) % NODES for step in range(1, 3 + level // NODES)]
    return {"sender": sender, "receivers": sorted(receivers)}


@exercise("make once reach only some nodes, with one crash", points=2, hints=[
    "Only one node sends anything in this algorithm. In which order does it send?",
    "The sender sends nothing to itself, so count only the other nodes.",
], levels=[_partial(level) for level in range(LEVELS)],
    task=lambda sender, receivers: f"The sender is **n{sender}**. Make the message reach **{_names(receivers)}**, and no other node.")
def exercise_1(answer: Any, report: Report, seeds: range, sender: int, receivers: list[int]) -> None:
    _want_crashes(answer)
    run = lab13.crashes("once", NODES, sender, answer)
    reached = sorted(lab13.arrivals(run))
    report.always("one node crashes", len(answer) == 1, run)
    report.always("the message reaches your nodes, and no other", reached == receivers, run, f"it reaches {_names(reached)}")
    report.sometimes("agreement is violated", lab13.violation(run).startswith("agreement"), run)


@exercise("delay flood by a given time, with the fewest crashes", points=3, hints=[
    "Once a node that never crashes has the message, everyone has it one message delay later. Keep it among the nodes that crash.",
    "In each step, only a node that crashes may learn the message. To whom does a node send first?",
    "Draw who has the message after 10 ms, after 20 ms, and so on. Does the last step need a crash?",
], levels=[{"sender": level % NODES, "receiver": (level - 1) % NODES, "delays": 3 + level // NODES} for level in range(LEVELS)],
    task=lambda sender, receiver, delays: f"The sender is **n{sender}**. Make **n{receiver}** get the message "
                                          f"**{delays * lab13.DELAY} ms** after the broadcast.")
def exercise_2(answer: Any, report: Report, seeds: range, sender: int, receiver: int, delays: int) -> None:
    _want_crashes(answer)
    run = lab13.crashes("flood", NODES, sender, answer)
    times = lab13.arrivals(run).get(receiver)
    took = times[0] - lab13.START if times else None
    detail = "it never does" if took is None else f"it takes {took:g} ms"
    report.always("your node gets the message at your time", took == delays * lab13.DELAY, run, detail)
    if not report.failed():
        # Each message delay but the last needs a crash of the node that has just learned the message.
        report.always("no fewer crashes would do", len(answer) < delays, run, f"you list {len(answer)}")
    report.sometimes("flood keeps its promise all the same", not lab13.violation(run), run)


def _clique(level: int) -> dict[str, Any]:
    group = list(itertools.combinations(range(NODES), 3))[2 * level]
    return {"sender": group[level % 3], "receivers": [node for node in group if node != group[level % 3]]}


@exercise("keep flood among a few nodes, with the fewest omissions", points=3, hints=[
    Hint("Every node that gets the message sends it to all others. Which of those messages must be lost?", "reaches"),
    Hint("A node that never gets the message sends nothing, so it has nothing to omit.", "no fewer"),
    Hint("Does a message between two nodes that already have it do any harm?", "no fewer"),
], levels=[_clique(level) for level in range(LEVELS)],
    task=lambda sender, receivers: f"The sender is **n{sender}**. Make the message reach **{_names(receivers)}**, and no other node.")
def exercise_3(answer: Any, report: Report, seeds: range, sender: int, receivers: list[int]) -> None:
    _want_by_node(answer, "sets of node numbers")
    omitted = {node: want_set(peers, "a set of node numbers") for node, peers in answer.items()}
    for node, peers in omitted.items():
        want(peers <= set(range(NODES)) - {node}, peers, f"other nodes than n{node}, from 0 to {NODES - 1}")
    run = lab13.omissions(NODES, sender, omitted)
    reached = sorted(set(lab13.arrivals(run)) - {sender})
    informed = len(receivers) + 1
    count = sum(map(len, omitted.values()))
    report.always("the message reaches your nodes, and no other", reached == receivers, run, f"it reaches {_names(reached)}")
    if not report.failed():
        report.always("no fewer omissions would do", count <= informed * (NODES - informed), run, f"you list {count}")
    # A node without the message sends nothing, so it omits nothing and is correct.
    report.sometimes("uniform agreement is violated", len(reached) < NODES - 1, run)


@exercise("make a node of flood deliver the message twice, with one restart", points=3, hints=[
    "A node ignores a copy only because it remembers the first. When does the first copy arrive, and when do the others?",
    "The node must be up when the first copy arrives, and again when the next one does.",
], levels=[{"node": 1 + level % 3, "start": 7 + 13 * level} for level in range(LEVELS)],
    task="n0 broadcasts at **{start} ms**. Make **n{node}** deliver the message twice.")
def exercise_4(answer: Any, report: Report, seeds: range, node: int, start: int) -> None:
    want(isinstance(answer, (tuple, list)) and len(answer) == 2, answer, "a pair: the time of the crash and that of the restart, in ms")
    crash = want_number(answer[0], 1, 1000)
    up = want_number(answer[1], 1, 1000)
    want(up - crash >= 0.001, answer, "a restart that comes after the crash")
    run = lab13.restart(start, node, crash, up)
    # The node relays the message whenever it delivers it.
    deliveries = run.events("send", node=node)["t"].nunique()
    window = {"from_": f"{start - 5}ms"}
    copies = len(lab13.arrivals(run).get(node, []))
    detail = f"{copies} of the 3 copies reach it while it is up, and it delivers {'once' if deliveries else 'nothing'}"
    report.always("the node delivers the message twice", deliveries == 2, run, detail, window)
    report.sometimes("the node restarts", not run.events("recover", node=node).empty, run, window=window)


def _retreating(level: int) -> list[int]:
    groups = [group for size in (2, 3) for group in itertools.combinations(range(1, 6), size)]
    return list(groups[level])


@exercise("split the nodes of vote, with the fewest late messages", points=4, hints=[
    Hint("Each receiver votes on five values: the sender's, and four relayed ones. How many must be missing for it to retreat?", "retreat"),
    "A late message of n0 changes one value in every receiver's vote. A late relay changes one value in only one vote.",
    Hint("First bring every vote as close to a retreat as you can, without reaching it. Then tip the votes of your nodes.", "no fewer"),
], levels=[{"retreating": _retreating(level)} for level in range(LEVELS)],
    task=lambda retreating: f"Make **{_names(retreating)}** retreat, and the other receivers attack.")
def exercise_5(answer: Any, report: Report, seeds: range, retreating: list[int]) -> None:
    form = "a set of pairs (sender, receiver) of different nodes from 0 to 5"
    want(isinstance(answer, (set, frozenset, list, tuple)), answer, form)
    for link in answer:
        want(isinstance(link, (tuple, list)) and len(link) == 2 and all(whole(node) and 0 <= node <= 5 for node in link), link, form)
        want(link[0] != link[1], link, form)
    links = {(link[0], link[1]) for link in answer}
    run = lab13.late(links)
    decided = lab13.decisions(run)
    retreated = [node for node in decided if decided[node] == "retreat"]
    fewest = 2 + len(retreating)
    report.always("your nodes retreat, and the others attack", retreated == retreating, run, f"these retreat: {_names(retreated)}")
    if not report.failed():
        report.always("no fewer late messages would do", len(links) <= fewest, run, too(len(links), fewest))
    report.sometimes("the nodes disagree, although none is faulty", len(set(decided.values())) > 1, run)
