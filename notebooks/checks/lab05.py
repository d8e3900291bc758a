"""Lab 5, nines: how much do two replicas in one rack buy?"""

import functools
import itertools
import math
import re
import types

import lightcone as lc
from labkit.variants import LEVELS
from labs import Hint, exercise, too, want, want_number, want_set, whole
from support.lab05 import YEAR, crashes, downtime, failing, rack  # noqa: F401 (version 1 uses downtime)

LANES = {"file": "lanes.svg"}

SYSTEMS = {  # what exercise 1 of version 1 asks for, each with parts of which a failure lasts an hour on average
    "five in series, 99.9 % each": "series(5 * part(mttf=999h, mttr=1h))",
    "two in parallel, 99 % each": "parallel(2 * part(mttf=99h, mttr=1h))",
    "the same in one rack": "parallel(common(beta=0.1, 2 * part(u=0.01)))",
    "two of three, 99 % each": "kofn(2, 3 * part(mttf=99h, mttr=1h))",
}


def _example(name, settings, seed):
    """A run that is simulated only if it is drawn. It has no replay command, because that would print the exact availability."""
    return types.SimpleNamespace(seed=seed, replay="", image=lambda file: lc.run(name, settings, seed).image(file))


def _nodes(n):
    return ", ".join(f"n{i}" for i in range(n))


def coincidences(run):
    """The outages, by their number in outages.csv, that began when one server failed alone while the other was down."""
    alone, hours = set(), crashes(run)["hours"]
    for number, outage in run.csv("outages.csv").iterrows():
        begun = hours.sub(outage["from_s"] / 3600).abs() < 1e-6
        if begun.sum() == 1:
            alone.add(number)
    return alone


def _availabilities(answer, report, diagrams, examples):
    """Compare availabilities with those of block diagrams, by name."""
    want(isinstance(answer, dict) and set(answer) == set(diagrams), answer, f"a dict of {list(diagrams)}")
    for name, diagram in diagrams.items():
        down, exact = 1 - want_number(answer[name], 0, 1), lc.availability(diagram)["unavailability"]
        report.always(f"the unavailability of '{name}' is right to within 0.5 %", abs(down - exact) <= 0.005 * exact, examples.get(name),
                      f"an unavailability of {too(down, exact)}", LANES)
    series, parallel = list(diagrams)[:2]
    report.sometimes("components in parallel are more available than components in series", answer[parallel] > answer[series])


@exercise("compute the availability of four systems", points=3, hints=[
    Hint("A series works if all of its servers are up. A parallel system fails if all of its servers are down.",
         "five in series", "three in parallel"),
    Hint("Three of four works in five disjoint cases: all are up, or one particular server is down.", "three of four"),
    Hint("Treat the rack as one more component, with unavailability βu, in series with the pair. Each server's own unavailability is the rest of u.",
         "one rack"),
], levels=[{"percent": round(98.5 - 0.2 * level, 1), "beta": (0.15, 0.2, 0.25)[level % 3]} for level in range(LEVELS)],
    task="Each of your servers is up **{percent} %** of the time. In the rack, **β = {beta}**.")
def exercise_1(answer, report, seeds, percent, beta):
    u = round(1 - percent / 100, 6)
    diagrams, examples = {}, {}
    for name, k, n in [("five in series", 5, 5), ("three in parallel", 1, 3), ("three of four", 3, 4)]:
        diagrams[name] = f"kofn({k}, {n} * part(u={u}))"
        examples[name] = _example("diagram", {"nodes": n, "availability.works": f"kofn({k}, {_nodes(n)})", "duration": "500h",
                                              "faults": [{"kind": "crash"} | failing(u)]}, seeds[0])
    diagrams["two in one rack"] = f"parallel(common(beta={beta}, 2 * part(u={u})))"
    examples["two in one rack"] = _example("rack", rack(2, beta, u) | {"duration": "1000h"}, seeds[0])
    _availabilities(answer, report, diagrams, examples)


@exercise("compute the availability of four systems", points=3)
def _four_systems(answer, report, seeds):
    _availabilities(answer, report, SYSTEMS, {})


def _around(run, outage):
    """The window around the start of an outage, or the whole year if there is no such outage."""
    starts = run.csv("outages.csv")["from_s"]
    if outage not in starts.index:
        return LANES
    return {"from_": f"{max(starts[outage] - 3 * 3600, 0):.0f}s", "to": f"{starts[outage] + 3 * 3600:.0f}s"}


# In these years, the rack never fails while a server is down. In the log, that would look like a coincidence.
@exercise("tell coincidences from rack failures", points=2, hints=[
    "A rack failure takes down both servers. What does that look like in the log?",
    "Compare the times of the last crash of n0 and the last crash of n1, to the last digit.",
], levels=[{"seed": seed} for seed in (1, 2, 3, 4, 6, 11, 12, 14, 15, 25, 26, 27, 32, 33, 42, 44, 45)], task="Your year has seed **{seed}**.",
    prediction=True)
def exercise_2(answer, report, seeds, seed=9):
    answer = want_set(answer, "a set of outage numbers")
    run = lc.run("rack", seed=seed)
    right = coincidences(run)
    report.always("all coincidences are named", right <= answer, run, f"{len(right - answer)} are missing", LANES)
    report.always("nothing else is named", answer <= right, run, f"outage {min(answer - right, default=None)} is not a coincidence",
                  lambda: _around(run, min(answer - right)))
    report.sometimes("an outage is a coincidence", bool(right), run)
    report.sometimes("an outage is a rack failure", len(run.csv("outages.csv")) > len(right), run)


@exercise("compute how long to measure for a given precision", points=3, hints=[
    "Work out first how many outages you need, and then how long they take to happen.",
    "Four relative standard errors must equal 0.2. Solve that for the number of outages.",
    "One outage happens per cycle of an up time and a down time. How long is a cycle, if the down time is 1 % of it?",
], levels=[{"repair": round(10 * 1.27**level)} for level in range(LEVELS)],
    task="Your server is up 99 % of the time, and a repair takes **{repair} minutes** on average.", prediction=True)
def exercise_3(answer, report, seeds, repair):
    hours = want_number(answer, 1, 100_000_000)
    cycle = 100 * repair / 60
    needed = 2 * (4 / 0.2) ** 2 * cycle
    settings = {"nodes": 1, "availability.works": "n0", "availability.probes": "0.000001/s", "duration": f"{min(hours, 1.5 * needed):.0f}h",
                "faults": [{"kind": "crash", "up": f"exponential(mean={99 * repair}m)", "down": f"exponential(mean={repair}m)"}]}
    run = lc.run("diagram", settings, seeds[0])
    report.always("the measurement is long enough", hours >= 0.9 * needed, run, f"it sees only {run.value('outages')} outages", LANES)
    report.always("it is at most 10 % longer than needed", hours <= 1.1 * needed, detail=too(hours, needed))
    report.sometimes("the server fails during the measurement", run.value("outages") > 0, run)


@exercise("choose enough simulated time for the confidence interval, but not three times as much", points=3)
def _length(answer, report, seeds):
    hours = want_number(answer, 1, 10_000_000)
    report.always("it is at most three times what is needed", hours <= 153_600, detail=f"{hours} hours are simulated {len(seeds)} times")
    covered = 0
    for run in lc.runs("diagram", {"nodes": 1, "availability.works": "n0", "duration": f"{min(hours, 200_000)}h"}, seeds):
        m = run.measure("availability by time")
        low, high = lc.four_errors(m) if m["low"] is not None else (0, 1)
        covered += low <= 0.99 <= high
        report.always("the confidence interval is within ±0.25 percentage points", (high - low) / 2 <= 0.0025, run, f"{low:.4f} .. {high:.4f}")
        report.sometimes("the measured availability is off by more than 0.02 %", abs(m["value"] - 0.99) > 0.0002, run, f"{m['value']:.4%}")
    report.always("the interval contains the exact value, 99 %, for at least 90 % of the seeds", covered >= 0.9 * len(seeds), detail=f"on {covered} of {len(seeds)}")


def replicas(n, beta, u=0.01):
    """Unavailability of n replicas, each with unavailability u, of which a share beta is common."""
    return lc.availability(f"parallel(common(beta={beta}, {n} * part(u={u})))")["unavailability"]


@exercise("find the share of common-cause failures above which a third replica is not worth its price", points=2, hints=[
    "Write the unavailability of two servers and of three with the closed form of the sweep, and set their ratio to your factor.",
    "Your β is small, so 1 − β is close to 1. Which term of the three servers' unavailability is negligible?",
], levels=[{"percent": percent, "factor": factor, "_margin": 1.1}
           for factor in (33, 9, 3) for percent in (99.95, 99.937, 99.92, 99.9, 99.875, 99.84)][:LEVELS],
    task="Each of your servers is up **{percent} %** of the time. The third must divide the downtime by at least **{factor}**.")
def exercise_4(answer, report, seeds, percent=99, factor=2, _margin=1.2):
    beta, u = want_number(answer, 1e-6, 0.999), round(1 - percent / 100, 8)
    below, above = (replicas(2, share, u) / replicas(3, share, u) for share in (beta / _margin, min(beta * _margin, 1)))
    # The plot shows rack failures taking down all three servers. With a smaller beta, it would have none.
    years = _example("rack", rack(3, beta, u) | {"duration": f"{100 / u:.0f}h"}, seeds[0]) if beta >= 0.01 else None
    report.sometimes("slightly below it, the third replica is worth its price", below > factor, years, window=LANES)
    report.always("slightly above it, the third replica is not", above <= factor, detail=f"it still divides the downtime by more than {factor}")


TARGET = 0.9999


ZONES = 4


@functools.cache
def _available(layout, needed):
    """The probability that enough servers are up, with this many in each zone."""
    up = [1.0]  # the distribution of the number of servers that are up
    for n in layout:
        zone = [0.999 * math.comb(n, k) * 0.99**k * 0.01 ** (n - k) + 0.001 * (k == 0) for k in range(n + 1)]
        up = [sum(up[total - k] * p for k, p in enumerate(zone) if 0 <= total - k < len(up)) for total in range(len(up) + n)]
    return sum(up[needed:])


def _layouts(servers):
    """All ways to spread servers over the zones."""
    return [(*first, servers - sum(first)) for first in itertools.combinations_with_replacement(range(servers // 2 + 1), ZONES - 1)
            if servers - sum(first) >= first[-1]]


def _zone_outage(layout, needed, seed):
    """A run in which the largest zone fails, and then single servers, until too few are left."""
    n, largest = sum(layout), max(layout)
    faults = [{"kind": "crash", "node": node, "at": f"{2 + max(node - largest + 1, 0)}h", "for": "4h"}
              for node in range(min(max(largest, n - needed + 1), largest + 3))]
    return _example("diagram", {"nodes": n, "availability.works": f"kofn({needed}, {_nodes(n)})", "duration": "12h", "faults": faults}, seed)


@exercise("reach 99.99 % availability with the fewest servers, in zones that also fail", points=3, hints=[
    "One zone is down ten times as often as the target allows. What must still be true while your largest zone is down?",
    "While a zone is down, the other servers go on failing. Estimate the probability that a zone and any one other server are down together.",
    "Spread the servers evenly, so that a zone takes few of them with it. Then add one server at a time.",
], levels=[{"needed": 4 + level} for level in range(LEVELS)], task="Your service needs **{needed}** servers to be up.")
def exercise_5(answer, report, seeds, needed):
    want(isinstance(answer, (list, tuple)) and 0 < len(answer) <= ZONES and all(whole(n) and n >= 0 for n in answer) and needed <= sum(answer) <= 40,
         answer, f"the number of servers in each of at most {ZONES} zones, {needed} to 40 in total")
    layout = tuple(sorted(map(int, answer)))
    available = _available(layout, needed)
    report.always("it is up at least 99.99 %", available >= TARGET, _zone_outage(layout, needed, seeds[0]),
                  f"it is up {available:.5%}; the plot shows your largest zone failing", LANES)
    report.always("no layout with fewer servers reaches the target", all(_available(fewer, needed) < TARGET for fewer in _layouts(sum(layout) - 1)))
    report.sometimes("the service survives the loss of its largest zone", sum(layout[:-1]) >= needed)


@exercise("reach 99.99 % availability with three servers, in zones that also fail", points=3)
def _three_servers(answer, report, seeds):
    want(isinstance(answer, str), answer, "a block diagram, as a text")
    said = lc.availability(answer)
    parts = {part["name"]: part["unavailability"] for part in said["parts"]}
    zones = [name for name in parts if name.startswith("zone")]
    servers = [name for name in parts if name not in zones]
    zone = all(abs(parts[name] - 0.001) < 1e-9 for name in zones)
    report.always("a zone is up 99.9 %, a server 99 %", zone and all(abs(parts[name] - 0.01) < 1e-9 for name in servers), detail=parts)
    report.always("there are at most three servers", len(servers) <= 3, detail=servers)
    dark = lc.availability(re.sub(r"(zone\w*)=0?\.999|(zone\w*)=99\.9%", lambda m: f"{m[1] or m[2]}=0", answer))
    report.always("every server is in a zone", bool(zones) and dark["availability"] == 0, detail=f"with all zones down it is up {dark['availability']:.4%}")
    report.always("it is up at least 99.99 %", said["availability"] >= TARGET, detail=f"{said['availability']:.5%}; minimal cut sets: {said['cut_sets']['sets'][:2]}")
    cuts = [cut["parts"] for cut in said["cut_sets"]["sets"]]
    report.sometimes("a zone is part of a minimal cut set: common causes matter", any(part in zones for cut in cuts for part in cut), detail=cuts[0])


LADDER = "series(parallel(web1=0.99, web2=0.99), db=0.999, balancer=0.9995)"


def _ranked(answer, report, diagram, example=None):
    """Check the order of a diagram's components by the downtime that ten times fewer failures save."""
    system = lc.availability(diagram)
    saved = {part["name"]: 0.9 * part["unavailability"] * part["birnbaum"] for part in system["parts"]}
    for better, worse in zip(answer, answer[1:]):
        report.always("ten times fewer failures save more downtime for each component than for the next in your list", saved[better] > saved[worse],
                      example, "two neighbors in your list are in the wrong order", LANES)
    down = {part["name"]: part["unavailability"] for part in system["parts"]}
    report.sometimes("in your list, a component comes before one that is down more often", any(down[a] < down[b] for a, b in zip(answer, answer[1:])))


COMPONENTS = ("web", "db", "cache", "balancer")


def _percentages(order):
    """The availabilities with which the components are worth improving in this order."""
    share = {name: 0.001 / 1.6**place for place, name in enumerate(order)}
    return {"web": round(100 - 100 * share["web"] ** 0.5, 1), "db": round(100 - 100 * (share["db"] / 2) ** 0.5, 1),
            "cache": round(100 - 100 * share["cache"], 3), "balancer": round(100 - 100 * share["balancer"], 3)}


@exercise("rank the components by the downtime that improving them saves", points=2, hints=[
    "A component's failure matters only when the rest of its block cannot cover for it.",
    "Multiply the component's unavailability by the probability that its failure then stops the service. For a component in series, that is about 1.",
    "One database replica is decisive when exactly one of the other two is down.",
], levels=[_percentages(order) for order in itertools.permutations(COMPONENTS) if order[0] != "web"][:LEVELS],
    task="Each web server is up **{web} %** of the time, each database replica **{db} %**, the cache **{cache} %**, and the balancer **{balancer} %**.")
def exercise_6(answer, report, seeds, web, db, cache, balancer):
    want(isinstance(answer, (list, tuple)) and sorted(answer, key=str) == sorted(COMPONENTS), answer, f"a list of {COMPONENTS}, the most worthwhile first")
    faults = [{"kind": "crash", "node": node} | failing(1 - percent / 100) for node, percent in enumerate([web, web, db, db, db, cache, balancer])]
    example = _example("diagram", {"nodes": 7, "availability.works": "series(parallel(n0, n1), kofn(2, n2, n3, n4), n5, n6)", "faults": faults,
                                   "duration": "3000h"}, seeds[0])
    _ranked(answer, report, f"series(parallel(web={web}%, {web}%), kofn(2, db={db}%, {db}%, {db}%), cache={cache}%, balancer={balancer}%)", example)


@exercise("choose which component to improve first", points=2)
def _ladder(answer, report, seeds):
    want(isinstance(answer, (list, tuple)) and sorted(answer) == ["balancer", "db", "web1"], answer, "a list of 'web1', 'db' and 'balancer', the most worthwhile first")
    _ranked(answer, report, LADDER)


VERSION_1 = [(_four_systems, 3), (exercise_2, 2), (_length, 3), (exercise_4, 2), (_three_servers, 3), (_ladder, 2)]
