"""Lab 6, split brain: can two servers fail over by themselves?"""

import lightcone as lc
from labkit.variants import LEVELS
from labs import Example, Hint, exercise, too, want, want_number, want_pair, want_settings
from support.lab06 import LOST, SILENT, TWICE, idle_crash, partitioned

LOOK = {"trace.level": "messages"}, 1  # run zero

HARM = idle_crash()  # the primary of the pair crashes, and says nothing but its pings

# What happens to the first primary of scenarios/view-service.yaml: it is cut off from the other servers, or stands still for
# longer than any lease; meanwhile its clock is 5 % slow, and that of the view service 5 % fast.
_DRIFT = [{"kind": "drift", "node": 1, "ppm": -50000, "at": "0s"}, {"kind": "drift", "node": 0, "ppm": 50000, "at": "0s"}]
TRIALS = {
    "partition": {"faults": [{"kind": "partition", "from": [1], "to": [0, 2, 3], "at": "3s", "for": "1500ms"}, *_DRIFT]},
    "pause": {"faults": [{"kind": "pause", "node": 1, "at": "3s", "for": "1500ms"}, *_DRIFT]},
}


def _between(first, last):
    return {"from_": f"{max(first, 0):.0f}ms", "to": f"{last:.0f}ms"}


def _run_of_version_1(event):
    """Return the run that an answer refers to. Version 1 of the lab names no defaults, and event numbers depend on them."""
    settings, seed = LOOK
    released = lc.run("pair", settings | {"defaults": "0.10.0"}, seed)
    takeover = released.events("badge", node=1, role="primary")["id"].iloc[0]
    serves = released.events("note", node=1, type="primarybackup.Serving")["id"]
    return released if event in {takeover, *serves} else lc.run("pair", settings, seed)


@exercise("find the event that creates a second primary, and the old primary's next reply", points=2, hints=[
    Hint("A server is not yet the primary when its timer fires. It must first write the new view to disk.", "the first is"),
    Hint("Both servers reply to clients. Look at the column node, and at the column to: messages to n1 are not replies.", "the second is"),
], levels=[{"start": 300 + 100 * level, "seed": 2 + level} for level in range(LEVELS)],
    task="Your run has seed **{seed}**, and its partition begins at **{start} ms**.", prediction=True)
def exercise_1(answer, report, seeds, start=None, seed=None):
    answer = want_pair(answer, "a pair of event numbers")
    run = partitioned(start, seed) if start else _run_of_version_1(answer[0])
    window = _between((start or 3000) + 150, (start or 3000) + 290)
    second = run.events("badge", node=1, role="primary").iloc[0]
    serves = run.events("note", node=1, type="primarybackup.Serving")["id"]  # said in the same moment
    replies = run.events("send", node=0, type="kv.Reply")
    first = int(replies.loc[replies["t"] > second["t"], "id"].iloc[0])
    report.always("the first is the event at which n1 becomes primary", answer[0] in {int(second["id"]), *serves.astype(int)}, run, f"look at event {answer[0]} again", window)
    report.always("the second is n0's next reply to a client", answer[1] == first, run, f"look at event {answer[1]} again", window)
    report.sometimes("writes are lost", run.value(LOST) > 0, run, f"{run.value(LOST):.0f}")


def takeover(timeout):
    """The mean time from a crash to the takeover, in ms: the last ping left half an interval before, and travelled; then a write."""
    return timeout - 50 / 2 + 5 + 2


@exercise("compute the mean and the longest time until the backup takes over", points=2, hints=[
    "Draw a time line: the last ping is sent, it arrives, the timeout expires, the write is durable. Where on it can the crash be?",
    "The backup's timer starts when the last ping arrives, not when the primary crashes.",
    Hint("The crash is equally likely at any time between two pings. Which of those times leaves the longest wait?", "longest"),
], levels=[{"timeout": 260 + 30 * level, "ping": 60 + 10 * (level % 5), "delay": 8 + level % 7, "disk": 3 + level % 4}
           for level in range(LEVELS)],
    task="Your primary sends a ping every **{ping} ms**, and a message takes **{delay} ms**. The timeout is **{timeout} ms**, "
         "and a disk write takes **{disk} ms**.", prediction=True)
def exercise_2(answer, report, seeds, timeout, ping, delay, disk):
    want(isinstance(answer, dict) and set(answer) == {"mean", "longest"}, answer, "a dict {'mean': ms, 'longest': ms}")
    settings = idle_crash(ping) | {"params.timeout": f"{timeout}ms", "network.latency": f"{delay}ms", "disk.latency": f"{disk}ms"}
    rows = lc.measured("pair", settings, seeds)
    longest = timeout + delay + disk
    example = Example("pair", idle_crash() | {"params.timeout": "150ms"}, "a ping every 50 ms, messages of 5 ms, a timeout of 150 ms, a write of 2 ms")
    for name, exact in {"mean": longest - ping / 2, "longest": longest}.items():
        ms = want_number(answer[name], 0, 60_000)
        report.always(f"the {name} time is right to within 1 ms", abs(ms - exact) <= 1, example, too(ms, exact),
                      _between(2950, 3300) | {"all": True, "client_lanes": False})
    for run in rows:
        report.sometimes("the backup takes over sooner than the timeout after the crash", 1000 * run.value("takeover") < timeout, run)


@exercise("compute how long the backup takes to take over", points=2,
          hints=["The backup's timer starts when the last ping arrives, not when the primary crashes."], prediction=True)
def _mean_takeover(answer, report, seeds):
    want(isinstance(answer, dict) and set(answer) == {"200ms", "500ms"}, answer, "a dict {'200ms': ms, '500ms': ms}")
    for timeout, ms in answer.items():
        want_number(ms, 0, 60_000)
        rows = lc.measured("pair", HARM | {"params.timeout": timeout}, range(seeds[0], seeds[0] + 5 * len(seeds)))
        m = lc.mean(1000 * run.value("takeover") for run in rows)
        four = 2 * (m["high"] - m["low"]) / 1.96
        report.always(f"timeout {timeout}: within four standard errors of the mean of {len(rows)} takeovers", abs(ms - m["mean"]) <= four, rows[0],
                      too(ms, m["mean"]), _between(2950, 3600))
        for run in rows[:20]:
            report.sometimes("the backup takes over", run.value("takeover") > 0 and not run.above("takeover"), run)


SETTINGS = ["params.failover", "params.fencing", "params.lease", "params.drift-bound", "params.replication", "params.reads"]


def _safe(report, name, run, outage, start):
    """Check a run in which the primary fails at start, for 1.5 s. Writes may stop for the outage. Times are in ms."""
    def failover():
        badges = lc.run(run.name, run.settings | {"trace.level": "messages"}, run.seed).events("badge", role="primary")
        promoted = badges.loc[badges["t"] > start * 10**6, "t"]
        at = promoted.iloc[0] / 1e6 if len(promoted) else start + outage
        return _between(at - 30, at + 60) | {"events": 120}

    report.always(f"{name}: no acknowledged write is lost", run.value(LOST) == 0, run, f"{run.value(LOST):.0f}", failover)
    report.always(f"{name}: there are never two primaries that could reply", run.value(TWICE) == 0, run,
                  f"for {run.value(TWICE) * 1000:.1f} ms", failover)
    report.always(f"{name}: clients see one copy (linearizable)", run.failed != "linearizable", run, window={"file": "witness-linearizable.svg"})
    report.always(f"{name}: at most {outage} ms without a write", run.value(SILENT) <= outage / 1000, run,
                  f"{run.value(SILENT) * 1000:.0f} ms", failover)


@exercise("choose settings that never allow two primaries, with the longest lease that meets the deadline", points=4, hints=[
    "One node must name the primary, and the old primary must stop by itself, because it may hear nothing.",
    "The primary measures its lease on its own clock. Does a slow clock make the lease shorter or longer in true time?",
    "In t ms of true time, a clock that is slow by a fraction d advances by t(1 − d). The view service must allow for d too.",
], levels=[{"drift": 6 + level % 4, "deadline": 10 * round(30 * 1.07**level)} for level in range(LEVELS)],
    task=lambda drift, deadline: f"Your clocks drift by **{drift} %**. The deadline is **{deadline} ms**, "
                                 f"and writes may stop for at most **{deadline + 400} ms**.")
def exercise_3(answer, report, seeds, drift, deadline):
    want_settings(answer, SETTINGS)
    clocks = [fault | {"ppm": fault["ppm"] * drift // 5} for fault in _DRIFT]
    for name, trial in TRIALS.items():
        faults = [trial["faults"][0] | {"at": "500ms"}, *clocks]
        for run in lc.measured("view-service", {"duration": "2600ms", "faults": faults} | answer, seeds[:10]):
            _safe(report, name, run, deadline + 400, 500)
            report.sometimes("a backup is promoted", run.value("promotions") > 0, run, window=_between(480, 600))
    report.always("the drift bound covers the drift of the clocks", answer.get("params.drift-bound", 200) >= 10_000 * drift)
    lasts = lc._nanoseconds(answer.get("params.lease") or 0) / 1e6 / (1 - drift / 100)
    report.always("there is a lease, and it expires by the deadline", 0 < lasts <= deadline + 1)
    report.always("the lease is within 3 % of the longest possible", lasts >= 0.97 * deadline)


@exercise("choose settings that never allow two primaries, lose no write, and keep the outage short", points=4,
          hints=["One node must name the primary, and the old primary must stop by itself, because it may hear nothing."])
def _settings(answer, report, seeds):
    want_settings(answer, SETTINGS)
    for name, trial in TRIALS.items():
        for run in lc.measured("view-service", trial | answer, seeds):
            _safe(report, name, run, 800, 3000)
            report.sometimes("the hard case occurs: a replaced primary still acknowledges a write", run.value("writes acknowledged by a stale primary") > 0, run)
    for run in lc.measured("view-service", TRIALS["partition"], seeds):
        report.sometimes("with the original settings, two primaries reply", run.value(TWICE) > 0 and run.value(LOST) > 0, run, f"for {run.value(TWICE):.2f} s, {run.value(LOST):.0f} writes lost")


GOOD = {"params.failover": "view-service", "params.fencing": True}


@exercise("make the fenced pair lose an acknowledged write, with two crashes or pauses", points=3, hints=[
    "A write is lost if the server that ends up as primary never received it. When does a primary acknowledge a write without its backup?",
    "The primary drops a backup that is silent for the timeout. Does the backup know that it was dropped?",
    "Let the primary work alone for a while. Then arrange that the backup hears nothing from it for a whole timeout.",
], levels=[{"start": 500 + 800 * level} for level in range(LEVELS)],
    task=lambda start: f"Your faults must begin and end between **{start} ms** and **{start + 1200} ms**.")
def exercise_4(answer, report, seeds, start):
    want(isinstance(answer, list) and 1 <= len(answer) <= 2, answer, "a list of one or two faults")
    for fault in answer:
        want(isinstance(fault, dict) and set(fault) == {"kind", "node", "at", "for"} and fault["kind"] in ("crash", "pause")
             and fault["node"] in (0, 1), fault, 'a crash or pause of node 0 or 1, with "kind", "node", "at" and "for"')
        at, length = lc._nanoseconds(fault["at"]) / 1e6, lc._nanoseconds(fault["for"]) / 1e6
        report.always("the faults begin and end in your period", start <= at < at + length <= start + 1200,
                      detail=f"one lasts from {at:g} ms to {at + length:g} ms")
    if report.failed():
        return
    settings = {"params.fencing": True, "duration": f"{start + 2200}ms", "faults": answer}
    window = _between(start - 20, start + 1400) | {"client_lanes": False, "events": 3000}
    for run in lc.measured("pair", settings, range(1, 11)):  # fixed seeds, so that a rare counterexample also counts in grading
        report.sometimes("an acknowledged write is lost", run.value(LOST) > 0, run, f"{run.value(LOST):.0f} lost", window)


@exercise("find one fault that makes the fenced pair lose writes, but not the view service", points=3,
          hints=["Fencing works only when a server hears from the other one."])
def _one_fault(answer, report, seeds):
    want(isinstance(answer, dict) and "kind" in answer, answer, "one fault in scenario syntax, with server 0 as the primary")
    for run in lc.measured("pair", {"params.fencing": True, "clients.sticky": False, "faults": [answer]}, seeds):
        report.always("the fenced pair has two primaries for at least a second", run.value(TWICE) >= 1, run, f"{run.value(TWICE):.2f} s")
        report.always("it loses at least 10 writes that it acknowledged", run.value(LOST) >= 10, run, f"{run.value(LOST):.0f}")
        report.sometimes("clients get replies throughout", run.value(SILENT) < 0.5, run, f"at most {run.value(SILENT) * 1000:.0f} ms without a write")
    moved = {key: [n + 1 for n in value] if key in ("from", "to", "nodes") else value + 1 if key == "node" else value for key, value in answer.items()}
    for run in lc.measured("view-service", GOOD | {"faults": [moved]}, seeds):
        report.always("three servers with a view service lose no write under the same fault", run.value(LOST) == 0, run, f"{run.value(LOST):.0f}")


VERSION_1 = [(exercise_1, 2), (_mean_takeover, 2), (_settings, 4), (_one_fault, 3)]
