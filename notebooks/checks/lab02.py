"""Lab 2, clocks lie: which writes vanish, though they were acknowledged?"""

import itertools

import lightcone as lc
from labkit.variants import LEVELS
from labs import Example, Hint, exercise, too, want, want_number, want_set
from support.lab02 import QUICK, UNSYNCHRONIZED, apart, errors, read_back, skew, vanished  # noqa: F401 (version 1 uses errors)


def clocks(ppm, every, asymmetry):
    """Settings of scenarios/clocks.yaml: n1 fast and n2 slow by ppm, synchronised every so many seconds; messages from n0
    to n1 take so many ms longer than those from n1 to n0."""
    faults = [{"kind": "drift", "node": 1, "ppm": ppm, "at": "0s"}, {"kind": "drift", "node": 2, "ppm": -ppm, "at": "0s"}]
    if asymmetry:
        # The detour makes n1 believe that n0's answer is younger than it is, and so n1's clock late; the drifts are
        # exchanged, so that the two errors add up.
        faults[0]["ppm"], faults[1]["ppm"] = -ppm, ppm
        faults.append({"kind": "disturb", "from": [0], "to": [1], "one-way": True, "delay": f"{asymmetry}ms", "at": "0s"})
    return {"clocks.sync.every": f"{every}s", "params.interval": f"{10 * every}ms", "duration": f"{3 * every + 5}s", "faults": faults}


HOUSES = {"cheap quartz": (200, 10, 0), "good quartz": (20, 60, 0), "a detour": (200, 10, 10)}


def _last_synchronization(run):
    """The window around the last time that a clock is set."""
    last = run.events("wall-step")["t"].max()
    return {"from_": f"{last - 40 * 10**6}ns", "to": f"{last + 10 * 10**6}ns", "time": "rank"}


def _setups(houses):
    rows = "".join(f"| {name} | {ppm} | {every} | {detour} |\n" for name, (ppm, every, detour) in houses.items())
    return f"| setup | drift (ppm) | set every (s) | n0 to n1 takes longer by (ms) |\n|---|---|---|---|\n{rows}"


@exercise("compute how far apart two synchronized clocks can be", points=3, hints=[
    Hint("The skew is largest just before a synchronization. How far has each clock drifted by then, and in which direction?", "quartz"),
    Hint("A drift of 1 ppm is 1 µs per second. Compare the fast clock with the slow one, not with true time.", "quartz"),
    Hint("With the detour, compare the time that the response really takes with the half round trip that n1 adds to it.", "detour"),
], levels=[{"houses": {"cheap quartz": ((110, 140, 180, 230, 300)[level % 5], 12, 0), "good quartz": (25, (30, 40, 55, 75)[level // 5], 0),
                       "a detour": (150, 10, 6 + level)}, "_runs": 1} for level in range(LEVELS)], task=_setups, prediction=True)
def exercise_1(answer, report, seeds, houses=HOUSES, _runs=8):
    want(isinstance(answer, dict) and set(answer) == set(houses), answer, f"a dict of {list(houses)}, in ms")
    for name, house in houses.items():
        predicted = want_number(answer[name], 0, 1e6)
        runs = lc.runs("clocks", clocks(*house), list(seeds)[:_runs])
        observed = {run.seed: skew(run) for run in runs}
        worst = max(runs, key=lambda run: observed[run.seed])
        most = observed[worst.seed]
        detour = 20 if house[2] else 0
        example = Example("clocks", clocks(1000, 10, detour), f"1000 ppm, set every 10 s, a detour of {detour} ms")
        report.always(f"{name}: the prediction is within 10 % of the largest skew", abs(predicted - most) <= 0.1 * most, example,
                      too(predicted, most), lambda: _last_synchronization(lc.run(example.name, example.settings)))
        for run in runs:
            report.sometimes("a clock is set", not run.events("wall-step").empty, run)


def inversions(run):
    """The events at which a message arrived when the receiver's wall clock showed less than the sender's at its sending."""
    sent = run.events("send").set_index("id")["wall"]
    return {int(e.id) for e in run.events("deliver").itertuples() if e.wall < sent[e.link]}


INVERTED = (UNSYNCHRONIZED, 3)


@exercise("find the messages that seem to arrive before they were sent", points=2, hints=[
    "Each message has two rows in the table. The link of its deliver row is the id of its send row.",
    "Compare the wall clocks of those two rows. Some arrows are almost vertical, so trust the table over the diagram.",
], levels=[{"seed": seed} for seed in (1, 7, 9, 10, 11, 12, 13, 20, 21, 22, 23, 24, 26, 27, 30, 33, 35)], task="Your run has seed **{seed}**.",
    prediction=True)
def exercise_2(answer, report, seeds, seed=INVERTED[1]):
    answer = want_set(answer, "a set of event numbers")
    run = lc.run("clocks", UNSYNCHRONIZED, seed)
    right = inversions(run)
    report.always("all such arrivals are named", right <= answer, run, f"{len(right - answer)} are missing", {"time": "wall"})
    report.always("nothing else is named", answer <= right, run, f"event {min(answer - right, default=None)} is not such an arrival", {"time": "wall"})
    report.sometimes("a message arrives before it was sent", bool(right), run)
    report.sometimes("a message arrives after it was sent", len(run.events("deliver")) > len(right), run)


def _lost(run):
    """The writes that vanished, each with the read that missed it."""
    return [(write, read) for write, read in read_back(run) if read["got"] != write["value"]]


def _traced(run):
    """The same run with its messages recorded. It is simulated only if it is drawn."""
    return lc.Row({"seed": run.seed, "failed": ""}, run.name, run.settings | {"trace.level": "messages"})


def _operations(run, pairs=None):
    """The window from the operation before a write to the read after it. By default that write is the first to vanish, if any does."""
    def window():
        shown = pairs or _lost(run) or read_back(run)
        if not shown:
            return {"to": "100ms"}
        write, read = shown[0]
        before = run.history["invoke"].iloc[max(write["id"] - 1, 0)]
        return {"from_": f"{before}ns", "to": f"{int(read['return'])}ns", "time": "rank"}
    return window


STORES = {  # settings of scenarios/last-write-wins.yaml, which as it is stamps by wall clock, reads both replicas and writes both
    "stamps in whole seconds": {"params.resolution": "1s"},
    "reads one replica": {"params.read": 1},
    "siblings": {"params.versions": "vector"},
    "hybrid clock": {"params.versions": "hybrid"},
    "always the same server": {"clients.sticky": True},
    "15 ms between operations": {"clients.workload.think": "15ms"},
}


SAFE = [{"clients.sticky": True}, {"clients.workload.think": "25ms"}, {"params.versions": "hybrid", "params.read": 1}]
UNSAFE = [{"params.resolution": "1s"}, {"params.read": 1}, {"clients.workload.think": "15ms"}, {"params.repair": True}]


def _lettered(safe_letters):
    """The seven stores by letter, with the safe ones at these letters."""
    safe, unsafe = iter(SAFE), iter(UNSAFE)
    return {letter: next(safe if letter in safe_letters else unsafe) for letter in "ABCDEFG"}


@exercise("choose the stores that lose nothing, with clocks 20 ms apart", points=2, hints=[
    "A write vanishes if it gets a lower timestamp than the write before it, or loses a tie. Can that happen in each store?",
    "Ask which clocks stamp two consecutive writes, and how much true time lies between them.",
    "Both replicas keep the version with the higher timestamp. Does it matter how you read them?",
], levels=[{"stores": _lettered(letters), "_runs": 1} for letters in list(itertools.combinations("ABCDEFG", 3))[1::2]],
    task=lambda stores: "".join(f"* **{letter}**: `{settings}`\n" for letter, settings in stores.items()), prediction=True)
def exercise_3(answer, report, seeds, stores=STORES, _runs=8):
    want(isinstance(answer, (set, frozenset, list, tuple)) and set(answer) <= set(stores), answer, f"a set of some of {list(stores)}")
    for name, store in stores.items():
        runs = lc.runs("last-write-wins", QUICK | apart(20) | store, list(seeds)[:_runs])
        lost = {run.seed: vanished(run)[0] for run in runs}
        worst = max(runs, key=lambda run: lost[run.seed])
        most = lost[worst.seed]
        if name in answer:
            report.always("every store that you named loses nothing", most == 0, _traced(worst), f"{name}: {most} writes are missing at the client's next read",
                          _operations(worst))
        else:
            report.always("every other store loses writes", most > 0, _traced(worst), "you left out a store that loses none", _operations(worst))
        report.sometimes("a store loses writes", most > 0)
        report.sometimes("a store loses nothing", most == 0)


def _waiting(wait, ahead, behind, delay):
    """The settings for 400 operations, with this many ms between a response and the next request."""
    steps = [{"kind": "wall-step", "node": node, "by": f"{by}ms", "at": "1us"} for node, by in enumerate([ahead, -behind])]
    return QUICK | {"faults": steps, "network.latency": f"{delay}ms", "clients.workload.think": f"{wait:.3f}ms",
                    "duration": f"{400 * (wait + 4 * delay):.0f}ms"}


def _bounds(wait):
    """Clock errors and a message delay that call for this wait."""
    delay = 2 + wait // 9
    return {"ahead": wait + delay + 1, "behind": 3 * delay - 1, "delay": delay}


@exercise("compute how long to wait so that the last write really wins", points=3, hints=[
    "The worst case is a write through n0 followed by a write through n1. The second must not get the lower timestamp.",
    "Time passes between the two timestamps even without a wait. Count the messages between them that cross the network one after another.",
    "The wait and those messages together must make up for the difference between the two clocks.",
], levels=[_bounds(round(10 * 1.16**level)) for level in range(LEVELS)],
    task="The clock of n0 is **{ahead} ms ahead** of true time, and the clock of n1 is **{behind} ms behind** it. "
         "Each message between two nodes takes **{delay} ms**.")
def exercise_4(answer, report, seeds, ahead, behind, delay):
    wait = want_number(answer, 0, 10_000)
    run = lc.run("last-write-wins", _waiting(wait + 0.001, ahead, behind, delay), seeds[0])  # 1 µs more, so that no timestamps tie
    report.always("every write is visible at the client's next read", not _lost(run), _traced(run), "{} of {} are not".format(*vanished(run)), _operations(run))
    shorter = lc.run("last-write-wins", _waiting(max(wait / 1.1 - 0.001, 0.001), ahead, behind, delay), seeds[0])
    report.sometimes("with a 10 % shorter wait, a write vanishes", bool(_lost(shorter)), _traced(shorter), window=_operations(shorter))


CLOCK_FAULTS = ("wall-step", "drift", "clock-step")


@exercise("make the store drop writes during a given interval, with at most two clock faults", points=3, hints=[
    "A constant skew loses only the writes that go through the slower server, and never stops. You need both servers to lose.",
    "A write vanishes while the replicas hold a timestamp that is still in the future of the clock that stamps it.",
    "A step of a clock takes no time, but its effect lasts until the clocks have caught up with the stored timestamp.",
], levels=[{"start": 600 + 400 * level, "end": 600 + 400 * level + 1500 + 100 * (level % 3)} for level in range(LEVELS)],
    task="Your interval is from **{start} ms** to **{end} ms**.")
def exercise_5(answer, report, seeds, start, end):
    want(isinstance(answer, list) and all(isinstance(f, dict) and f.get("kind") in CLOCK_FAULTS for f in answer), answer,
         f"a list of faults of these kinds: {', '.join(CLOCK_FAULTS)}")
    want(len(answer) <= 2, answer, "at most two faults")
    settings = QUICK | {"faults": answer, "duration": "10s"}
    for run in lc.runs("last-write-wins", settings, list(seeds)[:3]):
        inside = [(write, read) for write, read in read_back(run) if start <= write["invoke"] / 1e6 <= end]
        kept = [(write, read) for write, read in inside if read["got"] == write["value"]]
        report.always("at least 80 % of the writes in the interval vanish", bool(inside) and len(kept) <= 0.2 * len(inside), _traced(run),
                      f"{len(inside) - len(kept)} of {len(inside)} do", _operations(run, kept))
        outside = [(write, read) for write, read in _lost(run) if not start - 150 <= write["invoke"] / 1e6 <= end + 150]
        report.always("no write vanishes more than 150 ms outside the interval", not outside, _traced(run), f"{len(outside)} do", _operations(run, outside))
        report.sometimes("every operation is acknowledged", run.value("availability") == 1, run)


@exercise("choose how long to wait so that the last write really wins", points=3)
def _wait(answer, report, seeds):
    wait = want_number(answer, 0, 10_000)
    report.always("the wait is at most 10 % longer than needed", wait <= 22, detail=f"{wait} ms")
    for run in lc.runs("last-write-wins", QUICK | apart(20) | {"clients.workload.think": f"{wait}ms"}, seeds):
        lost, followed = vanished(run)
        report.always("every write is visible at the client's next read", lost == 0, _traced(run), f"{lost} of {followed} are not", _operations(run))
    for run in lc.runs("last-write-wins", QUICK | apart(20) | {"clients.workload.think": f"{wait * 0.8:.3f}ms"}, list(seeds)[:5]):
        report.sometimes("with a 20 % shorter wait, some writes vanish", vanished(run)[0] > 0, run, f"{vanished(run)[0]} of {vanished(run)[1]}")


@exercise("lose many writes with one adjustment of a perfect clock", points=3)
def _one_fault(answer, report, seeds):
    want(isinstance(answer, dict), answer, "one fault in scenario syntax")
    want(answer.get("kind") in CLOCK_FAULTS, answer.get("kind"), "a clock fault: wall-step, drift or clock-step")
    for run in lc.runs("last-write-wins", {"trace.level": "faults", "faults": [answer]}, seeds):
        lost, followed = vanished(run)
        report.always("at least 15 of the writes that the client reads back have vanished", lost >= 15, _traced(run), f"{lost} of {followed}", _operations(run))
        report.sometimes("no server failed and every operation was answered", run.value("availability") == 1, run)
    for run in lc.runs("last-write-wins", {"trace.level": "faults", "faults": [answer], "params.versions": "hybrid"}, list(seeds)[:5]):
        report.always("with hybrid clocks the same fault costs nothing", vanished(run)[0] == 0, run, f"{vanished(run)[0]} vanished")


VERSION_1 = [(exercise_1, 3), (exercise_2, 2), (exercise_3, 2), (_wait, 3), (_one_fault, 3)]
