"""Lab 7, quorums: why is my cart empty again?"""

import math

import lightcone as lc
from labkit.variants import LEVELS
from labs import Hint, exercise, too, want, want_number, want_pair, want_settings, whole
from support.lab07 import CHECKS, quorum, short_run, stale, store  # noqa: F401 (version 1 of the notebook uses stale)

FIVE = {"nodes": 5, "params.replicas": 5, "regions": ["a", "a", "a", "a", "b"], "clients.regions": ["a"], "clients.near": True}  # clients ask n0 to n3
ONE_DOWN = FIVE | {"faults": [{"kind": "crash", "node": 4, "at": "0s"}]}
FAR = {"kind": "disturb", "from": [0, 1], "to": [2, 3, 4], "delay": "100ms", "at": "0s"}  # n0 and n1 are far from the rest


LOOK = 3  # the seed of exercise 1


def first_stale(run):
    """The write and the read of the first stale read, as rows of the history."""
    written = None
    for e in run.history.to_dict("records"):
        if e["op"] == "put":
            written = e
        elif written is not None and e["got"] != written["value"]:
            return written, e
    return None


_PERIODS = [(4, 200, 250), (8, 200, 250), (9, 260, 300), (15, 290, 330), (17, 210, 250), (18, 240, 290), (22, 140, 180), (23, 270, 310),
            (24, 170, 230), (26, 210, 260), (27, 310, 360), (28, 300, 360), (29, 150, 200), (30, 100, 150), (34, 50, 120), (37, 240, 300),
            (41, 60, 100)]  # a seed, and the ms between which its first stale read happens


@exercise("find when the client learned of the write that a stale read missed, and when the read's server did", points=2, hints=[
    Hint("Follow the client, node 3. A value such as c3.18 is written by its request #18. Which response returns an older value than it should?",
         "the first is"),
    "The response to a request has the request's number. The column from tells you which server answered the stale read.",
    Hint("Look for the Write message that brings the missed value to that server.", "the second is"),
], levels=[{"seed": seed, "first": first, "last": last} for seed, first, last in _PERIODS],
    task="Your run has seed **{seed}**. Its first stale read happens between **{first} ms** and **{last} ms**.", prediction=True)
def exercise_1(answer, report, seeds, seed=None, first=170, last=206):
    answer = want_pair(answer, "a pair of event numbers")
    run = short_run(seed) if seed else lc.run("quorum", {"trace.level": "messages"}, LOOK)
    window = {"from_": f"{first}ms", "to": f"{last}ms", "time": "rank"}
    write, read = first_stale(run)
    acknowledged = run.events("deliver", node=3, t=write["return"])
    reply = run.events("deliver", node=3, t=read["return"]).iloc[0]
    answered, when = reply["from"], run.events("send", id=reply["link"])["t"].iloc[0]
    arrivals = run.events("deliver", node=answered, type="quorum.Write")
    arrived = arrivals[arrivals["value"].str.contains(f"[{write['value']}@", regex=False)]
    report.always("the first is the event at which the client gets the write's acknowledgment", answer[0] in set(acknowledged["id"]), run, f"look at event {answer[0]} again", window)
    report.always("the second is the event at which the write reaches the server that answered the read", answer[1] in set(arrived["id"]), run, f"look at event {answer[1]} again", window)
    report.sometimes("the write arrives only after the read was answered", arrived["t"].min() > when, run)


def _with_failures(servers, down, settings, seed):
    """Return a short run in which the last servers are down, and the client contacts only the others."""
    return lc.run("quorum", {
        "nodes": servers, "params.replicas": servers, "regions": ["a"] * (servers - down) + ["b"] * down, "clients.regions": ["a"],
        "clients.near": True, "duration": "300ms", "trace.level": "messages",
        "faults": [{"kind": "crash", "node": node, "at": "0s"} for node in range(servers - down, servers)]} | settings, seed)


_START = {"to": "60ms", "events": 100}
_RACKS = [[2, 2, 2, 1], [2, 2, 2, 2], [3, 2, 2, 2], [2, 2, 2, 2, 1], [3, 3, 2, 2], [2, 2, 2, 2, 2], [4, 3, 2, 2], [3, 3, 3, 2],
          [2, 2, 2, 2, 2, 1], [4, 3, 3, 2], [3, 3, 3, 3], [2, 2, 2, 2, 2, 2], [5, 3, 3, 2], [4, 4, 3, 2], [3, 3, 3, 2, 2], [5, 4, 3, 2],
          [4, 4, 3, 3]]


@exercise("choose the smallest read quorum that is never stale, when writes must survive the loss of a rack", points=3, hints=[
    "Start with the writes. How many servers are left in the worst failure that they must survive?",
    "A read is fresh if its R servers always include one of the W that have the write. Does a small R call for a large W or a small one?",
], levels=[{"racks": racks} for racks in _RACKS],
    task=lambda racks: f"Your racks hold **{', '.join(map(str, racks))}** servers.")
def exercise_2(answer, report, seeds, racks):
    servers, down = sum(racks), max(racks) + 1
    read, write = want_pair(answer, f"a pair (R, W) from 1 to {servers}")
    want(1 <= read <= servers and 1 <= write <= servers, answer, f"a pair (R, W) from 1 to {servers}")
    run = _with_failures(servers, down, quorum(1, write) | {"clients.workload.mix": {"put": 1}}, seeds[0])
    report.sometimes("writes succeed with any one rack and one more server down", run.value("operations that succeeded") > 0, run, window=_START)
    if read + write <= servers:  # W servers are far from the rest, and each group can form a quorum by itself
        far = FAR | {"from": list(range(write)), "to": list(range(write, servers))}
        settings = {"nodes": servers, "params.replicas": servers, "checks": ["quorum-rule"], "duration": "20s", "faults": [far]}
        run = lc.run("quorum", settings | quorum(read, write), seeds[0])
    missed = read + write <= servers and not run.holds("quorum-rule")
    report.always("no read can be stale", read + write > servers, run if missed else None, "a read quorum can miss a write quorum",
                  {"file": "witness-quorum-rule.svg"})
    report.always("no smaller R can meet both requirements", read <= down + 1, detail="your quorums may be safe, but writes could wait for more servers")


@exercise("choose the smallest quorums of five servers that are fresh and fast, with one server down", points=3,
          hints=["The quorums must overlap among all five servers, and each must be smaller than the four that are up."])
def _five_servers(answer, report, seeds):
    answer = want_pair(answer, "a pair (R, W) from 1 to 5")
    want(all(1 <= n <= 5 for n in answer), answer, "a pair (R, W) from 1 to 5")
    for name, servers in {"one server down": ONE_DOWN, "all servers up": FIVE | {"faults": [FAR]}}.items():
        for run in lc.measured("quorum", servers | quorum(*answer) | {"checks": ["quorum-rule"], "duration": "3s"}, seeds):
            report.always(f"{name}: no read is stale", run.failed != "quorum-rule", run, window={"file": "witness-quorum-rule.svg"})
    rows = lc.measured("quorum", ONE_DOWN | quorum(*answer), seeds)
    for run in rows:
        report.always("one server down: every operation is answered", run.value("availability") == 1, run, f"{run.value('availability'):.0%}", _START)
    tail = lc.mean(run.value("latency, 99th percentile") for run in rows)
    report.always("one server down: the 99th percentile of latency is at most 48 ms", tail["mean"] <= 48, rows[0], f"{tail['mean']:.1f} ms", _START)
    for run in lc.measured("quorum", ONE_DOWN | quorum(1, 1), seeds[:5]):
        report.sometimes("with R = W = 1 a read is stale", run.value("stale reads") > 0, run)


@exercise("compute how often a read quorum and a write quorum are available", points=2, hints=[
    "An operation needs enough servers to be up, and it does not matter which ones.",
    "The number of servers that are up has a binomial distribution. Add the terms for every number that is enough.",
], levels=[{"percent": 72 + level} for level in range(LEVELS)], task="Each of your servers is up **{percent} %** of the time.")
def exercise_3(answer, report, seeds, percent=90):
    want(isinstance(answer, dict) and set(answer) == {"read", "write"}, answer, "a dict of 'read' and 'write'")
    p = percent / 100
    for name, op, needed in [("read", "get", 2), ("write", "put", 4)]:
        value = want_number(answer[name], 0, 1)
        exact = sum(math.comb(5, up) * p**up * (1 - p) ** (5 - up) for up in range(needed))
        right = abs(1 - value - exact) <= 0.01 * exact
        up = needed if right or value < 1 - exact else needed - 1  # an estimate that is too high gets a run without a quorum
        run = _with_failures(5, 5 - up, quorum(2, 4) | {"clients.workload.mix": {op: 1}}, seeds[0])
        report.always(f"the unavailability of a {name} is right to within 1 %", right, run,
                      f"an availability of {too(value, 1 - exact)}; this run has {up} of 5 servers up", _START)
        if right:
            report.sometimes("an operation succeeds while a server is down", run.value("operations that succeeded") > 0, run)


_CLIENTS = ["clients.count", "clients.workload.think", "clients.workload.mix"]
_INVERSION_HINTS = [
    "The quorum rule says nothing about a write that is still pending. What can two reads, one after the other, see of such a write?",
    "Make writes stay pending for a long time, and let a read depend on as few replicas as possible.",
    "Someone must read twice while someone else writes. More reads per write give more chances.",
]


@exercise("construct a history that is not linearizable, although the quorums overlap", points=3, hints=_INVERSION_HINTS,
          levels=[{"replicas": 4 + level} for level in range(LEVELS)], task="Your store has N = **{replicas}** replicas.")
def exercise_4(answer, report, seeds, replicas):
    want(isinstance(answer, (tuple, list)) and len(answer) == 2 and whole(answer[1]) and answer[1] >= 0, answer, "a pair (settings, seed)")
    settings = want_settings(answer[0], ["params.read", "params.write", *_CLIENTS])
    read, write = (want_number(settings.get(key, 1), 1, replicas) for key in ("params.read", "params.write"))
    want_number(settings.get("clients.count", 1), 1, 8)
    report.always("R + W = N + 1", read + write == replicas + 1, detail=f"{read} + {write}, N = {replicas}")
    if not report.failed():
        run = lc.run("quorum", store(replicas) | settings, int(answer[1]))
        verdict = run.verdict("linearizable")
        found = verdict["verdict"] == "violation"
        shown = run if found else lc.run("quorum", run.settings | {"trace.level": "messages", "duration": "60ms"}, run.seed)
        report.sometimes("the history is not linearizable", found, shown, verdict["detail"], {"to": "40ms", "events": 250})
        report.always("the run is a counterexample", found, detail="its history is linearizable: look for a write that overlaps two reads")


@exercise("find settings with R + W > N and no stale read, whose history is not linearizable", points=3, hints=_INVERSION_HINTS)
def _any_seed(answer, report, seeds):
    want_settings(answer, ["params.read", "params.write", "params.repair", *_CLIENTS])
    read, write = answer.get("params.read", 1), answer.get("params.write", 1)
    report.always("R + W > N", read + write > 3, detail=f"{read} + {write}, N = 3")
    for tried in (seeds, range(1, 101)):  # one counterexample is enough, even if the given seeds miss it
        for run in lc.measured("quorum", CHECKS | answer, tried):
            report.always("no read misses a write that was acknowledged before it", not run.value("stale reads") > 0, run,
                          window={"file": "witness-quorum-rule.svg"})
            report.sometimes("a history is not linearizable", run.failed == "linearizable", run, window=_START)
        if report.failed() != ["a history is not linearizable"]:
            break


VERSION_1 = [(exercise_1, 2), (_five_servers, 3), (exercise_3, 2), (_any_seed, 3)]
