"""Lab 8, elections: how long until somebody leads, and how often for nothing?"""

import statistics

import lightcone as lc
from labkit.variants import LEVELS
from labs import Hint, exercise, too, want, want_number, want_set, want_settings, whole
from support.lab08 import ELECTED, election, quantile, timeouts, waits

RANGE = ["params.election-min", "params.election-max", "params.heartbeat"]
SPLIT = {"params.election-max": "1100ms", "trace.level": "messages", "until": None, "duration": "20s"}, 2  # run zero, which goes on after the election


def many(seeds, times):
    """Times as many seeds as these, from the first on: an election is short."""
    return range(seeds[0], seeds[0] + times * len(seeds))


@exercise("work out who wins the election, with whose votes, and when", points=2, hints=[
    Hint("A candidate has voted for itself. Which servers are not candidates in each term, and whose request reaches them first?",
         "leader is", "voters"),
    Hint("All messages take the same time, so the requests arrive in the order in which they were sent.", "leader is", "voters"),
    Hint("A candidate becomes the leader when the votes arrive, not when they are cast.", "the time"),
], levels=[{"seed": seed} for seed in (10, 11, 12, 13, 18, 24, 29, 32, 41, 59, 63, 92, 98, 107, 138, 145, 151)], task="Your run has seed **{seed}**.",
    prediction=True)
def exercise_1(answer, report, seeds, seed):
    want(isinstance(answer, dict) and set(answer) == {"leader", "voters", "ms"} and whole(answer["leader"]), answer,
         "a dict {'leader': node number, 'voters': node numbers, 'ms': time}")
    voters, ms = want_set(answer["voters"], "a set of node numbers"), want_number(answer["ms"], 0, 10**6)
    run = election(seed)
    term, elected = int(run.value("terms")), 1000 * run.value(ELECTED)
    leader = int(run.events("badge", role="leader")["node"].iloc[-1])
    votes = set(run.events("send", to=leader, value=f"Vote{{term {term}, yes}}")["node"].astype(int))
    last = run.events("send", type="raft.RequestVote")["t"].max() + 1
    run = lc.run("elections", run.settings | {"until": None, "duration": f"{last}ns"}, seed)  # its replay ends before the votes are cast
    window = {"time": "rank"}
    report.always("the leader is right", answer["leader"] == leader, run, f"n{answer['leader']} does not win", window)
    report.always("the voters are right", voters | {leader} == votes | {leader}, run, window=window)
    report.always("the time is right to within 1 ms", abs(ms - elected) <= 1, run, too(ms, elected), window)
    report.sometimes("the first term has no winner", term > 1, run)


@exercise("find the votes that elected a leader", points=2, hints=["Only a vote that says yes counts, and only in the winner's term."],
    prediction=True)
def _votes(answer, report, seeds):
    answer = want_set(answer, "a set of event numbers")
    run = lc.run("elections", *SPLIT)
    term = int(run.value("terms"))
    winner = run.events("badge", role="leader")["node"].iloc[-1]
    votes = run.events("deliver", node=winner, value=f"Vote{{term {term}, yes}}")
    right = set(votes["id"].astype(int))
    report.always("every vote that counted is listed", right <= answer, run, f"{len(right - answer)} are missing")
    report.always("nothing else is", answer <= right, run, f"{len(answer - right)} are not")
    report.sometimes("the previous term had no winner", term > 1 and bool(right), run, f"term {term}")


HOUSES = {"five servers, 1 s to 3 s": (5, 1000, 3000), "three servers, 1 s to 2 s": (3, 1000, 2000)}


@exercise("compute the probability that the first vote is split", points=3, hints=[
    "Sort the timeouts. The first candidate gets the vote of every server whose timer fires more than one message delay after its own.",
    "How many servers must time out within that delay for the first candidate to miss a majority? Can any later candidate win then?",
    "Sample the timeouts 100,000 times with random.uniform and count, or use the distribution of a gap between sorted uniform values.",
], levels=[{"delay": 44 + 6 * level, "width": 200} for level in range(LEVELS)],
    task=lambda delay, width: f"Your timeouts are uniform from **1000 ms** to **{1000 + width} ms**, and a message takes **{delay} ms**.",
    prediction=True)
def exercise_2(answer, report, seeds, delay, width):
    want(isinstance(answer, dict) and set(answer) == {3, 5}, answer, "a dict {3: probability, 5: probability}")
    x = delay / width
    for servers, exact in {3: 3 * x**2 - 2 * x**3, 5: 10 * x**3 - 15 * x**4 + 6 * x**5}.items():  # Beta(2, 2) and Beta(3, 3)
        p = want_number(answer[servers], 0, 1)
        rows = lc.measured("elections", timeouts(1000, 1000 + width) | {"nodes": servers, "network.latency": f"{delay}ms"}, many(seeds, 5))
        shown = next((run for run in rows if (run.value("terms") > 1) == (p < exact)), None)
        report.always(f"the probability for {servers} servers is right to within 0.01", abs(p - exact) <= 0.01, shown,
                      f"{too(p, exact)}; the first vote of this run is {'split' if p < exact else 'not split'}",
                      {"from_": "990ms", "to": f"{1000 + width + 2 * delay}ms"})
        for run in rows:
            report.sometimes("the first vote is split", run.value("terms") > 1, run)


@exercise("compute the mean time until there is a leader", points=3,
          hints=["The first timer to fire starts the election, and the votes take a round trip."], prediction=True)
def _mean_wait(answer, report, seeds):
    want(isinstance(answer, dict) and set(answer) == set(HOUSES), answer, f"a dict of {list(HOUSES)}, in s")
    for name, (servers, low, high) in HOUSES.items():
        mine = want_number(answer[name], 0, 1000)
        found, rows = waits(timeouts(low, high) | {"nodes": servers}, many(seeds, 50))
        m = lc.mean(found)
        four = 2 * (m["high"] - m["low"]) / 1.96
        report.always(f"{name}: within four standard errors of the mean of {len(found)} elections", abs(mine - m["mean"]) <= four, rows[0],
                      too(mine, m["mean"]))
        for run in rows[:100]:
            report.sometimes("there are two candidates at once", run.value("elections stood for") > 1, run)


def _network(heartbeat):
    """Return one level of exercise 3. All times are multiples of the heartbeat interval, so all levels are equally hard."""
    return {"heartbeat": heartbeat, "delay": 0.75 * heartbeat, "median": 8 * heartbeat, "tail": 16 * heartbeat, "_rate": "per 36,000 heartbeats"}


@exercise("choose timeouts that give fast elections, and few needless ones", points=4, hints=[
    Hint("The shortest timeout decides how many heartbeats in a row a follower may miss. It misses k in a row with probability 0.03 to the k.",
         "unnecessary"),
    Hint("The width of the range decides how often a vote is split. Compare it with the message delay, as in exercise 2.", "finish within"),
    Hint("Without a split vote, an election takes about min + width/6 and a round trip. The 99th percentile may have to allow for one split.",
         "finish within"),
], levels=[_network(4 * round(4 * 1.2**level)) for level in range(LEVELS)],
    task="A message takes **{delay:g} ms**. Heartbeats must be at least **{heartbeat} ms** apart. "
         "The median may be at most **{median} ms**, and the 99th percentile at most **{tail} ms**.")
def exercise_3(answer, report, seeds, heartbeat=100, delay=75, median=1000, tail=1600, _rate="per hour"):
    want_settings(answer, RANGE)
    want(set(answer) == set(RANGE), sorted(answer), f"all of {RANGE}")
    report.always(f"a heartbeat is sent at most every {heartbeat} ms", _ms(answer["params.heartbeat"]) >= heartbeat, detail=answer["params.heartbeat"])
    settings = answer | {"network.latency": f"{delay}ms", "duration": f"{1200 * heartbeat}ms"}
    found, rows = waits(settings, many(seeds, 10))
    if quantile(found, 0.9) <= tail / 1000 < quantile(found, 0.99):  # one or two slow elections would fail a right answer
        found, rows = waits(settings, many(seeds, 100))
    window = {"events": 150}
    for run in rows:
        report.always("at most one leader per term, and a leader is elected", run.failed == "" and not run.above(ELECTED), run, run.failed, window)
    ordered = sorted(rows, key=lambda run: run.value(ELECTED))
    for share, p, limit in [("half", 0.5, median), ("99 %", 0.99, tail)]:
        report.always(f"{share} of the elections finish within {limit / 1000:g} s", quantile(found, p) <= limit / 1000, quantile(ordered, p),
                      f"{quantile(found, p):.3f} s, over {len(found)} elections", window)
    quiet = lc.measured("reign", settings | {"network.loss": 0.03, "duration": f"{600 * heartbeat}ms"}, seeds)
    false = sum(max(run.value("elections won") - 1, 0) for run in quiet)  # a split vote before the first leader deposes nobody
    worst = max(quiet, key=lambda run: run.value("elections won"))
    report.always(f"with 3 % loss, at most 6 elections {_rate} are unnecessary", false * 60 <= 6 * len(quiet), worst,
                  f"{false} in {0.6 * heartbeat * len(quiet):g} s", lambda: _before_election(worst, 10 * heartbeat))
    low = _ms(answer["params.election-min"])
    _, aligned = waits(settings | timeouts(low, low + heartbeat / 5), seeds)
    for run in aligned:
        report.sometimes(f"with your shortest timeout and a range of only {heartbeat / 5:g} ms, the vote is split", run.value("elections stood for") > 1 and run.value("terms") > 1, run)


def _before_election(run, ms):
    """Return the window that leads up to the second election that is won, or else to the first."""
    leaders = lc.run(run.name, run.settings | {"trace.level": "messages"}, run.seed).events("badge", role="leader")
    won = leaders.drop_duplicates("text")["t"].head(2).max() / 1e6 if len(leaders) else ms
    return {"from_": f"{max(won - ms, 0):.0f}ms", "to": f"{won + 1:.0f}ms"}


def _ms(text):
    """A duration in ms, such as 150ms or 1.5s."""
    scale = 1 if str(text).endswith("ms") else 1000
    try:
        return scale * float(str(text).removesuffix("ms").removesuffix("s"))
    except ValueError:
        want(False, text, "a duration, such as '150ms'")


def _attack(answer):
    """Return the fault and the defense of an answer to exercise 4."""
    want(isinstance(answer, (tuple, list)) and len(answer) == 2 and isinstance(answer[0], dict) and isinstance(answer[1], dict), answer, "a pair: one fault, and settings that defend against it")
    fault, defence = answer
    want_settings(defence, ["params.pre-vote", "params.check-quorum"])
    want(fault.get("kind") in ("isolate", "deafen", "mute", "pause", "crash"), fault.get("kind"), "isolate, deafen, mute, pause or crash")
    want(isinstance(fault.get("node"), int), fault, "a fault of one node")
    return fault, defence


def _by_term(settings: dict[str, object], seeds: range) -> list[lc.Row]:
    """Return the runs of exercise 4, sorted by their final terms."""
    return sorted(lc.measured("reign", settings, seeds), key=lambda run: run.value("terms"))


@exercise("drive the cluster's term up to 16 with one fault, and choose settings that prevent it", points=3, hints=[
    Hint("Which faults keep a follower running, but stop it from hearing the leader? What does it do each time its timer fires?",
         "final term"),
    Hint("Each candidacy adds one to the term, and takes one timeout. What is the mean timeout?", "final term"),
    Hint("The cluster adopts the follower's term when it returns. A defense must stop the follower from raising its term at all.",
         "defense"),
], levels=[{"low": 20 * round(5 * 1.25**level)} for level in range(LEVELS)],
    task=lambda low: f"Your timeouts are uniform from **{low} ms** to **{2 * low} ms**. The fault must begin at **{5 * low} ms** or later, "
                     f"and end by **{45 * low} ms**.")
def exercise_4(answer, report, seeds, low):
    fault, defense = _attack(answer)
    want(set(fault) == {"kind", "node", "at", "for"}, fault, 'a fault with "kind", "node", "at" and "for"')
    at, length = lc._nanoseconds(fault["at"]) / 1e6, lc._nanoseconds(fault["for"]) / 1e6
    report.always("the fault begins and ends in your period", 5 * low <= at < at + length <= 45 * low, detail=f"from {at:g} ms to {at + length:g} ms")
    if report.failed():
        return
    cluster = timeouts(low, 2 * low, heartbeat=low // 4) | {"network.latency": f"{low // 20}ms", "duration": f"{55 * low}ms", "faults": [fault]}
    window = {"from_": f"{max(at + length - 2 * low, 0):.0f}ms", "to": f"{at + length + 2 * low:.0f}ms"}
    attacked, defended = (_by_term(cluster | settings, seeds) for settings in ({}, defense))
    # The term stays low in the fifth of the runs in which the fault hits the leader. In a small sample, they can decide the median.
    if statistics.median(run.value("terms") for run in attacked) < 15:
        attacked = _by_term(cluster, many(seeds, 10))
    term = statistics.median(run.value("terms") for run in attacked)
    report.always("the median of the final term is from 15 to 17", 15 <= term <= 17, quantile(attacked, 0.5), f"it is {term:g}", window)
    term = statistics.median(run.value("terms") for run in defended)
    report.always("with the defense, the median is at most 2", term <= 2, quantile(defended, 0.5), f"it is {term:g}", window)
    for run in attacked:
        report.sometimes("a leader is deposed", run.value("elections won") > 1, run, f"{run.value('terms')} terms", window)


@exercise("find one fault that deposes a healthy leader, and what prevents it", points=3,
          hints=["Which faults keep a follower running, but stop it from hearing the leader for longer than its timeout?"])
def _deposed(answer, report, seeds):
    fault, defence = _attack(answer)
    deposed = {}
    for name, settings in {"without": {}, "with": defence}.items():
        rows = lc.measured("reign", settings | {"faults": [fault]}, seeds)
        deposed[name] = [run for run in rows if run.value("elections won") > 1]
    report.always("the fault causes an election with at least 60 % of the seeds", len(deposed["without"]) >= 0.6 * len(seeds), detail=f"on {len(deposed['without'])} of {len(seeds)}")
    report.always("with the defense, at most 40 % do: the seeds in which the fault hits the leader", len(deposed["with"]) <= 0.4 * len(seeds),
                  deposed["with"][0] if deposed["with"] else None, f"on {len(deposed['with'])} of {len(seeds)}")
    for run in lc.measured("reign", {"faults": [fault]}, seeds):
        report.sometimes("the leader is deposed by a server that was cut off", run.value("elections won") > 1, run, f"{run.value('terms')} terms")


VERSION_1 = [(_votes, 2), (_mean_wait, 3), (exercise_3, 4), (_deposed, 3)]
