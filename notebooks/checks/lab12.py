"""Lab 12, Byzantine generals: can the loyal generals agree?"""

import itertools
from collections.abc import Iterable
from typing import Any

import lightcone as lc
from labkit.variants import LEVELS
from labs import Example, Hint, Report, exercise, too, want, want_set, whole
from support.lab12 import decisions, lie, scripted


def _groups(nodes: Iterable[int]) -> list[list[int]]:
    """Return the 20 groups of two or three out of five nodes."""
    return [list(group) for size in (2, 3) for group in itertools.combinations(list(nodes), size)]


def _names(nodes: Iterable[int]) -> str:
    return ", ".join(f"n{node}" for node in nodes)


def _two_traitors(level: int) -> dict[str, Any]:
    """Return a run of OM(2) in which a traitorous lieutenant tells n1 the opposite of what it tells most others."""
    attack, traitor = _groups(range(2, 7))[level], 2 + level % 5
    loyal = [node for node in range(2, 7) if node != traitor]
    commander = [node for node in attack if node != traitor] + [1] * (level % 2)
    # The traitor hears nothing, which means retreat, so its falsified messages say attack.
    settings = scripted(7, 2, {0: commander, traitor: loyal[:3] if traitor in attack else [1, loyal[-1]]})
    return settings | {"faults": [settings["faults"][0], lie(traitor, "corrupt")]}


@exercise("work out what a lieutenant concludes in OM(2), and what it decides", points=2, hints=[
    Hint("Each row is one run of OM(1), in which the lieutenant of that row is the commander. What does n1 decide in that run?",
         "rows that result"),
    Hint("A lieutenant's own word counts as only one of the five entries in its row. Nothing counts as retreat.", "rows that result"),
    "The final vote has six values: the five rows' results, and the commander's message. An attack needs more than half.",
], levels=[{"settings": _two_traitors(level)} for level in range(LEVELS)], prediction=True)
def exercise_1(answer: Any, report: Report, seeds: range, settings: dict[str, Any]) -> None:
    want(isinstance(answer, (tuple, list)) and len(answer) == 2 and answer[1] in ("attack", "retreat"), answer,
         'a pair: a set of node numbers, and "attack" or "retreat"')
    rows = want_set(answer[0], "a set of node numbers")
    run = lc.run("generals", settings)
    received = list(run.events("deliver", node=1)["value"])
    votes = {node: sum(value.endswith(f"n{node}: n0: attack") for value in received) for node in range(2, 7)}
    window = {"from_": "5ms", "to": "60ms"}  # the first two rounds, without the decisions
    report.always("the rows that result in attack are right", rows == {node for node in votes if votes[node] >= 3}, run,
                  "at least one row is wrong: count the five entries of each row again", window)
    decided = decisions(settings)[1]
    report.always("the rows are right, and so is the decision", not report.failed() and answer[1] == decided, run, window=window)
    report.sometimes("n1 hears conflicting reports", any(0 < count < 5 for count in votes.values()), run)


def _split(answer: Any, report: Report, generals: int, traitors: list[int], attackers: list[int], m: int, signed: bool) -> None:
    """Check that a script makes exactly the given loyal lieutenants attack."""
    want(isinstance(answer, dict) and set(answer) == set(traitors), answer, f"a dict with the keys {traitors}")
    script = {traitor: want_set(answer[traitor], "a set of node numbers; the empty set is set()") for traitor in traitors}
    for told in script.values():
        want(told <= set(range(1, generals)), told, f"lieutenants from 1 to {generals - 1}")
    settings = scripted(generals, m, script, signed)
    run, decided = lc.run("generals", settings), decisions(settings)
    attacked = [node for node in sorted(decided) if decided[node] == "attack"]
    window = {"from_": "5ms", "time": "rank"}
    report.always("your lieutenants attack, and the other loyal ones retreat", attacked == attackers, run,
                  f"the loyal lieutenants that attack are: {_names(attacked) or 'none'}", window)
    report.sometimes("loyal lieutenants disagree", len(set(decided.values())) > 1, run, window=window)


@exercise("split the loyal lieutenants of OM(1), with two traitors among seven generals", points=3, hints=[
    "Loyal lieutenants relay the same value to everyone. Which of the six values in a vote can differ between two of them?",
    "One value changes the result only if the other five are balanced. How many of six values must say attack?",
    "The commander sets up the balance, and n6 tips it. n6 can relay an attack only if the commander sent it one.",
], levels=[{"attackers": group} for group in _groups(range(1, 6))[:LEVELS]],
    task=lambda attackers: f"Make **{_names(attackers)}** attack, and the other loyal lieutenants retreat.")
def exercise_2(answer: Any, report: Report, seeds: range, attackers: list[int]) -> None:
    _split(answer, report, 7, [0, 6], attackers, m=1, signed=False)


@exercise("compute how many traitors a group tolerates, its smallest quorum, and the cost of OM(2)", points=3, hints=[
    Hint("The sweep shows the condition on n and f. Take care when n is a multiple of three.", "number of traitors"),
    Hint("Two sets of q out of n generals share at least 2q − n. How many must they share, so that one of those is surely loyal?",
         "smallest that is safe"),
    Hint("Count the messages round by round. A message is relayed to every general that is not yet on its path.", "number of messages"),
], levels=[{"generals": 8 + level} for level in range(LEVELS)], task="You have n = **{generals}** generals, including the commander.",
    prediction=True)
def exercise_3(answer: Any, report: Report, seeds: range, generals: int) -> None:
    want(isinstance(answer, dict) and set(answer) == {"traitors", "quorum", "messages"} and all(map(whole, answer.values())), answer,
         "a dict of the whole numbers 'traitors', 'quorum' and 'messages'")
    traitors = (generals - 1) // 3
    quorum = (generals + traitors) // 2 + 1
    messages = lc.run("generals", {"nodes": generals, "params.m": 2, "trace.level": "faults"}).value("messages")
    example = Example("generals", {"nodes": 4, "params.m": 2}, "four generals")
    report.always("the number of traitors is right", answer["traitors"] == traitors, detail=too(answer["traitors"], traitors))
    report.always("the quorum is the smallest that is safe", answer["quorum"] == quorum, detail=too(answer["quorum"], quorum))
    report.always("the number of messages is right", answer["messages"] == messages, example,
                  too(answer["messages"], messages), {"from_": "5ms"})
    report.sometimes("the loyal generals can form your quorum by themselves", answer["quorum"] <= generals - traitors)


def _conspiracy(level: int) -> dict[str, Any]:
    traitors = [0, *list(itertools.combinations(range(1, 8), 2))[level]]
    return {"generals": 8, "traitors": traitors, "attackers": _groups([n for n in range(8) if n not in traitors])[7 * level % 20]}


@exercise("split the loyal lieutenants of SM(2), with three traitors", points=4, hints=[
    "What happens to the others if a loyal lieutenant receives the order with one signature, or with two?",
    "There is one kind of message that a loyal lieutenant accepts, but does not relay.",
    "The order must collect enough signatures before any loyal lieutenant sees it. Who can sign it?",
], levels=[_conspiracy(level) for level in range(LEVELS)],
    task=lambda generals, traitors, attackers: f"There are {generals} generals, and the traitors are **{_names(traitors)}**. "
                                               f"Make **{_names(attackers)}** attack, and the other loyal lieutenants retreat.")
def exercise_4(answer: Any, report: Report, seeds: range, generals: int, traitors: list[int], attackers: list[int]) -> None:
    _split(answer, report, generals, traitors, attackers, m=2, signed=True)
