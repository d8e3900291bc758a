"""The table, the runs and the faults of lab 13, failure models."""

import json
import tempfile
from collections.abc import Collection, Mapping
from typing import Any

import pandas

import lightcone as lc

Settings = dict[str, Any]

ALGORITHMS = ("once", "flood", "vote")
START = 5  # when the sender broadcasts, in ms
DELAY = 10  # of a message, in ms

# Each row of the table, by its name in lightcone tolerates: a fault of that kind, and what the fault does.
EXAMPLES: dict[str, tuple[Settings, str]] = {
    "crash-stop": ({"kind": "crash", "node": 0, "at": "4ms", "effect": 1}, "The sender n0 crashes after its first send."),
    "omissions": ({"kind": "omit-send", "node": 0, "peers": [3], "p": 1, "at": "0s"},
                  "The sender n0 keeps running, but omits its message to n3."),
    "crash-recovery": ({"kind": "crash", "node": 0, "at": "4ms", "effect": 1, "for": "8ms"},
                       "The sender n0 crashes after its first send, and restarts without the message."),
    "lies": ({"kind": "lie", "node": 0, "how": "twofaced", "at": "0s"}, "The sender n0 tells different nodes different things."),
    "late messages": ({"kind": "disturb", "from": [0], "one-way": True, "delay": "40ms", "at": "0s"},
                      "No node is faulty, but the messages of n0 take 40 ms longer."),
}


def example(fault: str, algorithm: str) -> lc.Run:
    """Return the run behind a cell of the table."""
    if fault not in EXAMPLES or algorithm not in ALGORITHMS:
        raise lc.Refused(f"got {fault!r} and {algorithm!r}, want one of {list(EXAMPLES)} and one of {list(ALGORITHMS)}")
    run: lc.Run = lc.run(f"broadcast-{algorithm}", {"faults": [EXAMPLES[fault][0]]})
    return run


def violation(run: lc.Run) -> str:
    """Return the property that a run violates and why, or "" if there is none."""
    failed = [verdict for verdict in run.summary["verdicts"] if verdict["verdict"] == "violation"]
    return f"{failed[0]['name']}: {failed[0]['detail']}" if failed else ""


def show(fault: str, algorithm: str) -> None:
    """Draw the run behind a cell of the table."""
    run = example(fault, algorithm)
    outcome = f"The promise is broken. {violation(run)}." if violation(run) else f"The algorithm {algorithm} keeps its promise."
    run.picture(f"{EXAMPLES[fault][1]} {outcome}")


def _verdict(row: Settings) -> str:
    """Return whether the promise holds in a row. Agreement is a liveness property of a broadcast, and an invariant of a vote."""
    verdicts = (row["safety"]["verdict"], row["liveness"]["verdict"])
    return next(verdict for verdict in ("fails", "undecided", "ok", "n/a") if verdict in verdicts)


def tolerated() -> dict[str, dict[str, str]]:
    """Return the verdict of a hunt for each algorithm and each kind of fault."""
    files = [lc.SCENARIOS / f"broadcast-{algorithm}.yaml" for algorithm in ALGORITHMS]
    with tempfile.TemporaryDirectory() as folder:
        summary = json.loads(lc.call("tolerates", *files, "--events", 20_000, "--json", "--out", f"{folder}/table"))
    return {algorithm: {row["fault"]: _verdict(row) for row in protocol["rows"]}
            for algorithm, protocol in zip(ALGORITHMS, summary["protocols"])}


def reveal(lab: Any) -> None:
    """Print the table, and mark the cells that differ from the predictions."""
    for algorithm in ALGORITHMS:
        predicted = lab.predictions[algorithm]
        if not isinstance(predicted, (list, tuple, set)) or not set(predicted) <= set(EXAMPLES):
            raise lc.Refused(f"{algorithm} is {predicted!r}, want a list with some of {list(EXAMPLES)}")
    verdicts = tolerated()

    def cell(fault: str, algorithm: str) -> str:
        verdict = verdicts[algorithm][fault]
        if verdict not in ("ok", "fails"):
            return verdict
        fails = verdict == "fails"
        surprise = fails != (fault in lab.predictions[algorithm])
        return ("FAILS" if fails else "ok") + (" (not as you said)" if surprise else "")

    table = {algorithm: [cell(fault, algorithm) for fault in EXAMPLES] for algorithm in ALGORITHMS}
    print(pandas.DataFrame(table, index=list(EXAMPLES)).to_string())
    cells = [text for column in table.values() for text in column]
    print(f"You predicted {sum(text in ('ok', 'FAILS') for text in cells)} of {len(cells)} cells.")


def _broadcast(nodes: int, sender: int, faults: list[Settings], start: int = START, last_fault: float = 0) -> Settings:
    duration = round(max(start, last_fault)) + (nodes + 2) * DELAY
    return {"nodes": nodes, "params.load.script": [{"node": sender, "at": f"{start}ms"}], "duration": f"{duration}ms", "faults": faults}


def crashes(algorithm: str, nodes: int, sender: int, sends: Mapping[int, int]) -> lc.Run:
    """Return a run in which each listed node crashes for good after the given number of sends."""
    faults = [{"kind": "crash", "node": node, "at": "1ms", "effect": count} for node, count in sorted(sends.items())]
    run: lc.Run = lc.run(f"broadcast-{algorithm}", _broadcast(nodes, sender, faults))
    return run


def omissions(nodes: int, sender: int, omitted: Mapping[int, Collection[int]]) -> lc.Run:
    """Return a run of flood in which each listed node loses the messages that it sends to the given nodes."""
    faults = [{"kind": "omit-send", "node": node, "peers": sorted(peers), "p": 1, "at": "0s"}
              for node, peers in sorted(omitted.items()) if peers]
    run: lc.Run = lc.run("broadcast-flood", _broadcast(nodes, sender, faults))
    return run


def restart(start: int, node: int, crash: float, up: float) -> lc.Run:
    """Return a run of flood on four nodes, in which n0 broadcasts at start, and a node is down from crash until up. All are in ms."""
    fault = {"kind": "crash", "node": node, "at": f"{crash:.3f}ms", "for": f"{up - crash:.3f}ms"}
    run: lc.Run = lc.run("broadcast-flood", _broadcast(4, 0, [fault], start, up))
    return run


def arrivals(run: lc.Run) -> dict[int, list[float]]:
    """Return the times at which copies of the message reach each node while it is up, in ms."""
    times: dict[int, list[float]] = {}
    for event in run.events("deliver").itertuples():
        times.setdefault(int(event.node), []).append(int(event.t) / 1e6)
    return dict(sorted(times.items()))


def late(links: Collection[tuple[int, int]]) -> lc.Run:
    """Return a run of vote on six nodes, in which the messages on the given links miss their round."""
    faults = [{"kind": "disturb", "from": [sender], "to": [receiver], "one-way": True, "delay": "40ms", "at": "0s"}
              for sender, receiver in sorted(links)]
    # A run stops at its first violation. With only the check of liveness, all nodes get to decide.
    run: lc.Run = lc.run("broadcast-vote", {"nodes": 6, "duration": "100ms", "faults": faults, "checks": ["all loyal generals decide"]})
    return run


def decisions(run: lc.Run) -> dict[int, str]:
    """Return what each receiver decides in a run of vote."""
    notes = run.events("note")
    return {int(node): value.removeprefix("obeys: ") for node, value in sorted(zip(notes["node"], notes["value"])) if node != 0}
