"""Lab 4, failure detectors: how long is too long?"""

import functools

import lightcone as lc
from labkit.variants import LEVELS
from labs import Example, Hint, exercise, want, want_number, want_set, want_settings, whole
from support.lab04 import MODELS, PREY, timeout

CRASH = {"kind": "crash", "node": 1, "up": "uniform(30s, 30100ms)", "down": "constant(1h)"}
DRIFT = [{"kind": "drift", "node": 0, "ppm": 20000, "at": "0s"}, {"kind": "drift", "node": 1, "ppm": -20000, "at": "0s"}]

CLOCKS = {"perfect clocks": {}, "clocks off by 2 %": {"faults": [*DRIFT, CRASH]}}


@exercise("compute the shortest timeout that is never wrong in the synchronous model", points=3)
def _bound(answer, report, seeds):
    want(isinstance(answer, dict) and set(answer) == set(CLOCKS), answer, f"a dict of {list(CLOCKS)}, in ms")
    for name, settings in CLOCKS.items():
        ms = want_number(answer[name], 1, 60_000)
        for run in lc.measured("detector", settings | timeout(ms), seeds):
            report.always(f"{name}: no live node is suspected", run.value("mistakes") == 0, run, f"{run.value('mistakes')} mistakes")
            report.always(f"{name}: the crash is detected", run.value("crashes not detected") == 0, run)
        for run in lc.measured("detector", settings | timeout(round(0.95 * ms, 3)), seeds):
            report.sometimes(f"{name}: a 5 % shorter timeout makes a mistake", run.value("mistakes") > 0, run)


LOOK = 1  # the seed of exercise 2


def suspicions(run):
    """The suspicions of a run: the event, when in s, and whether n1 was up."""
    down = run.events("crash")["t"].min()
    notes = run.events("note", type="detector.Suspected")
    return [(int(e.id), e.t / 1e9, bool(lc.pandas.isna(down) or e.t < down)) for e in notes.itertuples()]


def _mistake(run, which=0):
    """The window around one false suspicion, or the first five heartbeats if there is none."""
    def window():
        interval = lc._nanoseconds(run.settings.get("params.interval", "100ms"))
        times = [round(when * 1e9) for _, when, wrong in suspicions(lc.run(run.name, run.settings, run.seed)) if wrong]
        start = max(times[which] - 3 * interval, 0) if times else 0
        return {"from_": f"{start}ns", "to": f"{start + 5 * interval}ns", "all": True}
    return window


def late(run, until):
    """Each wrong suspicion before a time in s, with the event at which the heartbeat was sent that showed it wrong."""
    found = {}
    for event, when, wrong in suspicions(run):
        if wrong and when < until:
            arrivals = run.events("deliver", node=0)
            found[event] = run.cause(int(arrivals.loc[arrivals["id"] > event, "id"].iloc[0]))
    return found


@exercise("find the false suspicions, and the late heartbeats that caused them", points=2, prediction=True)
def _late_heartbeats(answer, report, seeds):
    want(isinstance(answer, dict) and all(whole(i) for pair in answer.items() for i in pair), answer, "a dict {suspicion: sending}, event numbers")
    run = lc.run("detector", timeout(150), LOOK)
    right = late(run, 6)
    report.always("all false suspicions in the first 6 s are listed", set(right) <= set(answer), run, f"{len(set(right) - set(answer))} are missing")
    report.always("nothing else is", set(answer) <= set(right), run, f"{len(set(answer) - set(right))} are not")
    for suspicion, sending in answer.items():
        report.always("each heartbeat is the one that came late", right.get(suspicion) == sending, run, f"suspicion {suspicion}: not event {sending}")
        report.sometimes("the late heartbeat was in flight when its sender was suspected", right.get(suspicion, suspicion) < suspicion, run)


SENDERS = {"a heartbeat every 100 ms": ({}, 0.6), "a heartbeat a second": ({"params.interval": "1s"}, 2)}  # settings, and in how many s a crash is to be seen


@exercise("choose a detector that makes a few mistakes, and then none", points=2, hints=[
    "A constant timeout must exceed the slow sender's interval, and still detect the fast sender's crash in time. Can it?",
    Hint("With the slow sender, the timeout must grow beyond the longest silence in at most 12 steps. That bounds the step from below.",
         "a heartbeat a second"),
    Hint("With the fast sender, each mistake before GST makes the detection slower for good. That bounds the step from above.",
         "every 100 ms"),
])
def exercise_3(answer, report, seeds, runs=4):
    want_settings(answer, ["params.algorithm", "params.timeout", "params.step"])
    for name, (settings, soon) in SENDERS.items():
        for run in lc.runs("detector", MODELS["partially synchronous"] | {"trace.level": "messages"} | settings | answer, list(seeds)[:runs]):
            mistakes = [when for _, when, wrong in suspicions(run) if wrong]
            report.always(f"{name}: at most 12 mistakes in total", len(mistakes) <= 12, run, f"{len(mistakes)}", _mistake(run, -1))
            report.always(f"{name}: none later than 10 s after GST", not [t for t in mistakes if t > 20], run, f"at {[round(t, 1) for t in mistakes if t > 20][:3]} s",
                          _mistake(run, -1))
            report.always(f"{name}: the crash is detected within {soon} s", run.value("crashes not detected") == 0 and run.value("detection time") <= soon, run,
                          f"after {run.value('detection time')} s", {"from_": "29800ms", "all": True})
            report.sometimes(f"{name}: before GST there is a mistake", any(t < 10 for t in mistakes), run, window=_mistake(run))


@exercise("choose a timeout for a network with no guarantees", points=2)
def _trade_off(answer, report, seeds):
    ms = want_number(answer, 1, 600_000)
    long = {"duration": "302s", "faults": [CRASH | {"up": "uniform(300s, 300100ms)"}]}
    runs = lc.measured("detector", MODELS["asynchronous"] | long | timeout(ms), seeds)
    found = lc.mean(run.value("mistakes") * 12 for run in runs)
    crashes = lc.measured("detector", MODELS["asynchronous"] | timeout(ms), range(seeds[0], seeds[0] + 10 * len(seeds)))
    soon = lc.mean(run.value("detection time") for run in crashes)
    report.always("at most 60 mistakes per hour, at the upper end of the confidence interval", found["high"] <= 60, runs[0], f"{found['mean']:.0f} an hour ({found['low']:.0f} .. {found['high']:.0f})")
    report.always("a crash is detected within 480 ms on average", soon["mean"] <= 0.48, crashes[0], f"{soon['mean'] * 1000:.0f} ms in {len(crashes)} runs")
    for run in runs:
        report.sometimes("the detector still makes mistakes", run.value("mistakes") > 0, run, f"{run.value('mistakes')} in 5 minutes")


@exercise("make every detector wrong twice, with delays alone", points=3)
def _twice(answer, report, seeds):
    want(isinstance(answer, list) and answer and all(isinstance(f, dict) and f.get("kind") == "disturb" for f in answer), answer, "a list of faults of the kind disturb")
    report.always("messages are delayed, not lost", not any("loss" in f for f in answer))
    report.always("there are at most four", len(answer) <= 4, detail=len(answer))
    for name, detector in PREY.items():
        settings = MODELS["asynchronous"] | {"network.timing": {"model": "asynchronous"}, "network.latency": "10ms", "duration": "60s"}
        for run in lc.measured("detector", settings | detector | {"faults": [f | {"loss": 0} if "loss" in f else f for f in answer]}, list(seeds)[:5]):
            report.always(f"{name} is wrong at least twice", run.value("mistakes") >= 2, run, f"{run.value('mistakes')} times")
            report.sometimes("an adaptive detector is fooled", name.startswith(("phi", "growing", "nfd")) and run.value("mistakes") >= 2, run)


def _count(settings, seed):
    """Count the mistakes of a long run without recording its messages. Return them, and the run to draw."""
    mistakes = lc.run("detector", settings | {"trace.level": "faults"}, seed).value("mistakes")
    return mistakes, lc.Row({"seed": seed, "failed": ""}, "detector", settings)


def _bounded(level):
    interval = round(60 * 1.09**level)
    fastest = round(0.2 * interval) + level % 3
    return {"interval": interval, "fastest": fastest, "slowest": fastest + round(0.6 * interval)}


@exercise("compute the shortest timeout that is never wrong in the synchronous model", points=3, hints=[
    Hint("The timeout restarts at each arrival. Which delays of two consecutive heartbeats give the longest silence?", "perfect clocks"),
    Hint("A delay that all heartbeats share does not lengthen any silence.", "perfect clocks"),
    Hint("The interval is measured by n1's clock, the delays in true time, and the timeout by n0's clock. Convert one step at a time.",
         "clocks off"),
], levels=[_bounded(level) for level in range(LEVELS)],
    task="Your n1 sends a heartbeat every **{interval} ms**, and each takes between **{fastest} ms** and **{slowest} ms**.",
    prediction=True)
def exercise_1(answer, report, seeds, interval, fastest, slowest):
    clocks = {"perfect clocks": None, "clocks off by 5 %": [fault | {"ppm": fault["ppm"] * 5 // 2} for fault in DRIFT]}
    want(isinstance(answer, dict) and set(answer) == set(clocks), answer, f"a dict of {list(clocks)}, in ms")
    for name, faults in clocks.items():
        ms = want_number(answer[name], 1, 60_000)
        settings = {"params.interval": f"{interval}ms", "network.latency": f"uniform({fastest}ms, {slowest}ms)", "faults": faults,
                    "network.timing.delta": f"{slowest}ms", "duration": f"{4000 * interval}ms"}
        mistakes, run = _count(settings | timeout(ms), seeds[0])
        report.always(f"{name}: no live node is suspected", mistakes == 0, run, f"{mistakes} mistakes", _mistake(run))
        mistakes, run = _count(settings | timeout(round(0.95 * ms, 3)), seeds[0])
        report.always(f"{name}: the timeout is not too long", mistakes > 0, detail=f"{ms:g} ms is too long")
        report.sometimes(f"{name}: a 5 % shorter timeout makes a mistake", mistakes > 0, run, window=_mistake(run))


@exercise("find the heartbeats that end a false suspicion by a growing timeout", points=3, hints=[
    "Go through the table from the top, and keep track of the current timeout.",
    "A heartbeat ends a suspicion if the silence before it is longer than the current timeout. Only then does the timeout grow.",
], levels=[{"seed": seed} for seed in range(2, 2 + LEVELS)], task="Your run has seed **{seed}**.", prediction=True)
def exercise_2(answer, report, seeds, seed):
    answer = want_set(answer, "a set of heartbeat numbers")
    want(answer <= set(range(30)), answer, "heartbeat numbers from 0 to 29")
    run = lc.run("detector", {"duration": "3s", "params.algorithm": "growing", "params.timeout": "105ms", "params.step": "10ms"}, seed)
    trusted = set(run.events("note", type="detector.Trusted")["t"])
    right = {number for number, t in enumerate(run.events("deliver", node=0)["t"]) if t in trusted}
    run = Example(run.name, run.settings, "the same detector with seed 1")  # the student's run would show which heartbeats count
    window = _mistake(run)
    report.always("each heartbeat that you named ends a suspicion", answer <= right, run, f"{len(answer - right)} do not", window)
    report.always("no such heartbeat is missing", right <= answer, run, f"{len(right - answer)} are missing", window)
    report.sometimes("a heartbeat that you named ends a suspicion", bool(answer & right))


@exercise("compute the timeout for a given rate of mistakes when delays have no bound", points=2, hints=[
    "A mistake happens when a heartbeat takes more than T − η longer than the one before it. Ignore heartbeats that overtake each other.",
    "Half of the heartbeats take longer than the one before. The exponential distribution is memoryless, so how is their excess distributed?",
    "An exponential variable with mean μ exceeds x with probability e^(−x/μ). Set the probability of a mistake to 0.01, and solve for T.",
], levels=[{"interval": round(60 * 1.1**level), "mean": round(10 * 1.1**level)} for level in range(LEVELS)],
    task="Your n1 sends a heartbeat every **{interval} ms**, and the mean delay is **{mean} ms**.", prediction=True)
def exercise_4(answer, report, seeds, interval, mean):
    settings = {"params.interval": f"{interval}ms", "network.timing": {"model": "asynchronous"}, "faults": None,
                "network.latency": f"exponential(mean={mean}ms)", "duration": f"{20_000 * interval}ms"} | timeout(want_number(answer, 1, 60_000))
    mistakes, run = _count(settings, seeds[0])
    start = lc.Row({"seed": run.seed, "failed": ""}, run.name, settings | {"duration": f"{1000 * interval}ms"})  # enough to draw
    report.always("at most 1.4 % of the heartbeats come too late", mistakes <= 280, start, "the timeout is too short", _mistake(start))
    report.always("at least 0.7 % of the heartbeats come too late", mistakes >= 140, start, "the timeout is too long", _mistake(start))
    report.sometimes("the detector still makes mistakes", mistakes > 0)


@exercise("make every detector suspect a live node at two given times, with delays alone", points=3, hints=[
    "A detector suspects n1 only after a silence. How long must that be for the most patient detector?",
    "A fault delays only the heartbeats that are sent while it lasts. The silence ends when any heartbeat arrives, delayed or not.",
    "Start each fault a few seconds before its time, and end the silence just after that time. The adaptive detectors are more patient the second time.",
], levels=[{"times": [8 + 2 * level, 20 + 2 * level + level % 3]} for level in range(LEVELS)],
    task="Your two times are **{times[0]} s** and **{times[1]} s**.")
def exercise_5(answer, report, seeds, times):
    want(isinstance(answer, list) and 0 < len(answer) <= 4 and all(isinstance(f, dict) and f.get("kind") == "disturb" for f in answer), answer,
         "a list of one to four faults of the kind disturb")
    want(not any(fault.get("loss") for fault in answer), answer, "faults that delay messages, and lose none")
    settings = {"network.timing": {"model": "asynchronous"}, "network.latency": "10ms", "duration": "60s", "faults": answer,
                "trace.level": "messages"}
    for name, detector in PREY.items():
        run = lc.run("detector", settings | detector, seeds[0])
        changes = run.events("note", node=0)
        suspects = lambda seconds: list(changes.loc[changes["t"] <= seconds * 10**9, "type"])[-1:] == ["detector.Suspected"]
        for t in times:
            window = {"from_": f"{t - 4}s", "to": f"{t + 2}s"}
            report.always("each detector suspects n1 at both times", suspects(t), run, f"{name} trusts n1 at {t} s", window)
            report.always("each detector trusts n1 one second later", not suspects(t + 1), run, f"{name} suspects n1 at {t + 1} s", window)
            report.sometimes("an adaptive detector is fooled", detector["params.algorithm"] != "timeout" and suspects(t), run, window=window)


VERSION_1 = [(_bound, 3), (_late_heartbeats, 2), (functools.update_wrapper(functools.partial(exercise_3, runs=15), exercise_3), 3),
             (_trade_off, 2), (_twice, 3)]
