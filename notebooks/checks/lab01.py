"""Lab 1, the missing reply: did my payment happen?"""

import random

import lightcone as lc
from labkit.variants import LEVELS
from labs import Hint, Undisclosed, exercise, want, want_pair, want_settings
from support.lab01 import QUIET, one_payment

TO, BACK = {"from": [1], "to": [0]}, {"from": [0], "to": [1]}

# What can go wrong between the question and its answer: settings of scenarios/payment.yaml. The request leaves at 40 ms
# and arrives at 50 ms; the answer, sent at once, would be there at 60 ms; the till gives up at 90 ms.
CAUSES = {
    "request lost": {"faults": [{"kind": "disturb", **TO, "one-way": True, "loss": 1, "at": "30ms", "for": "30ms"}]},
    "server down": {"faults": [{"kind": "crash", "node": 0, "at": "45ms", "for": "30ms"}]},
    "crash before the write is durable": {"disk.latency": "2ms", "faults": [{"kind": "crash", "node": 0, "at": "51ms", "for": "30ms"}]},
    "crash after the write, before the reply": {"faults": [
        {"kind": "crash", "node": 0, "at": "50ms", "effect": 1}, {"kind": "recover", "node": 0, "at": "80ms"}]},
    "reply lost": {"faults": [{"kind": "disturb", **BACK, "one-way": True, "loss": 1, "at": "30ms", "for": "30ms"}]},
    "server slow": {"faults": [{"kind": "pause", "node": 0, "at": "45ms", "for": "100ms"}]},
    "reply slow": {"faults": [{"kind": "disturb", **BACK, "one-way": True, "delay": "100ms", "at": "30ms", "for": "30ms"}]},
}

LETTERS = "ABCDEFG"


def cases(student=1):
    """The seven runs by letter, in an order of the student's own."""
    order = list(CAUSES)
    random.Random(student).shuffle(order)
    return dict(zip(LETTERS, order))


def case(letter, student=1):
    return lc.run("payment", CAUSES[cases(student)[letter]])


def happened(run):
    """Whether the payment took effect in the end: the server has it on its disk, and so also when it is started again."""
    return len(run.events("durable", node=0)) > 0


@exercise("match each diagram to its cause, and say whether the payment was made", points=3, hints=[
    Hint("Follow the request first: does it reach n0, and is n0 running when it does?", "causes"),
    Hint("A payment is made once its record is durable, whatever happens to the reply. Look for that event in the text version.",
         "outcome"),
    Hint("A slow server writes late and replies at once. With a slow reply, the write is on time and only the arrow back is long.",
         "causes"),
], levels=[{"failures": {letter: CAUSES[cause] for letter, cause in cases(order).items()}} for order in range(2, 2 + LEVELS)],
    prediction=True)
def exercise_1(answer, report, seeds, failures=None):
    want(isinstance(answer, dict) and set(answer) == set(LETTERS), answer, f"a dict of the letters {LETTERS}")
    for letter in LETTERS:
        pair = answer[letter]
        want(isinstance(pair, (tuple, list)) and len(pair) == 2 and pair[0] in CAUSES and isinstance(pair[1], bool), pair,
             "a cause of lab01.CAUSES and True or False")
    runs = {letter: lc.run("payment", failures[letter]) if failures else case(letter) for letter in LETTERS}
    window = {"from_": "35ms", "to": "200ms"}
    for letter, run in runs.items():
        report.always("the causes are right", CAUSES[answer[letter][0]] == run.settings, run, f"{letter} is not '{answer[letter][0]}'", window)
    for letter, run in runs.items():
        report.always("the outcome of each payment is right", answer[letter][1] == happened(run), run, f"look again at {letter}", window)
        report.sometimes("a payment was made and the terminal does not know", happened(run))
        report.sometimes("no payment was made and the terminal does not know", not happened(run))


def executions(run):
    """For each payment the events at which the server received it, in order: {value: [event id, ...]}."""
    found = {}
    for _, e in run.events("deliver", node=0, type="kv.Request").iterrows():
        if "append" in e["value"]:
            found.setdefault(e["value"].split("append")[1], []).append(int(e["id"]))
    return found


def around(run, event):
    """The window from 200 ms before an event to 30 ms after it."""
    times = run.trace.loc[run.trace["id"] == event, "t"]
    return {"from_": f"{max(times.iloc[0] - 200 * 10**6, 0)}ns", "to": f"{times.iloc[0] + 30 * 10**6}ns"} if len(times) else {}


@exercise("find the last repeated execution of a payment, and the event that caused it", points=2, hints=[
    Hint("The server executes a payment when its request is delivered. Which payments are delivered to node 0 more than once?",
         "first number"),
    Hint("A retry whose earlier requests were all lost is a first execution: those requests have a send, but no deliver.", "first number"),
    "The link of a deliver event is the number of its send event.",
], levels=[{"seed": seed} for seed in (4, 5, 7, 10, 12, 13, 14, 15, 17, 19, 20, 23, 27, 28, 32, 34, 38)], task="Your run has seed **{seed}**.",
    prediction=True)
def exercise_2(answer, report, seeds, seed=2):
    answer = want_pair(answer, "a pair of event numbers")
    run = lc.run("shop", seed=seed)
    repeated = [event for events in executions(run).values() for event in events[1:]]
    window = lambda: around(run, answer[0])
    report.sometimes("a payment is executed twice", bool(repeated), run)
    report.always("the first number is the last repeated execution", answer[0] == max(repeated), run, f"look at event {answer[0]} again", window)
    report.always("the second number is the event that sent the message", answer[1] == run.cause(answer[0]), run,
                  f"event {answer[1]} did not directly cause event {answer[0]}", window)


def _paid_once(report, settings, seeds):
    """Check that no payment of scenarios/shop-restarts.yaml takes effect twice, and return the runs."""
    runs = lc.runs("shop-restarts", settings, seeds)
    for run in runs:
        once = run.verdict("effects-once")
        report.always("no payment takes effect twice", once["verdict"] == "pass", run, once["detail"], {"file": "witness-effects-once.svg"})
        report.sometimes("a payment is retried after the server has received it", any(len(ids) > 1 for ids in executions(run).values()), run)
        report.sometimes("the server restarts", not run.events("recover").empty, run)
    return runs


# The reply to the first attempt is lost, and so are the second and third attempts. Message 1 on each link registers the session.
LATE_RETRY = {"faults": None, "network.loss": 0, "network.latency": "10ms", "network.drop": ["n0->n1#2", "n1->n0#3", "n1->n0#4"],
              "clients.workload.operations": 1}


@exercise("make retries safe, and keep the table of requests no longer than needed", points=4, hints=[
    Hint("Three things must hold: a retry carries the number of its first attempt, a restart keeps the table, and the entry is still there.",
         "recognizes"),
    "In the worst case, the server executes the first attempt, and hears nothing more until the last attempt.",
    "Add up the time between those two attempts. Each failed attempt costs a timeout and then a wait.",
], levels=[{"wait": 10 * round(6 * 1.17**level)} for level in range(LEVELS)],
    task="Your terminal makes up to **4** attempts, each with a timeout of **50 ms**. After the first timeout it waits **{wait} ms**, "
         "and it doubles the wait after each further timeout.")
def exercise_3(answer, report, seeds, wait):
    want_settings(answer, ["clients.tokens", "params.bug", "params.expiry"])
    terminal = {"clients.deadline": None, "clients.retry": {"policy": "exponential", "base": f"{wait / 2}ms", "attempts": 4}}
    _paid_once(report, terminal | answer, list(seeds)[:10])
    late = lc.run("shop-restarts", terminal | LATE_RETRY | answer)
    report.always("the server recognizes the last attempt", late.value("operations of unknown outcome") == 0, late,
                  "the terminal never learns the outcome", {"time": "rank"})
    expiry = lc._nanoseconds(answer.get("params.expiry", "200ms"))
    shorter = lc.run("shop-restarts", terminal | LATE_RETRY | answer | {"params.expiry": f"{round(expiry / 1.1)}ns"})
    report.always("the expiry is at most 10 % longer than needed", shorter.value("operations of unknown outcome") > 0, Undisclosed(shorter),
                  "a shorter expiry is enough in this run", {"time": "rank"})


@exercise("find settings with which no payment is made twice, and few are left unknown", points=4,
          hints=["A retry must carry the number of its first attempt.", "The table must outlast a restart, and all of the retries."])
def _settings(answer, report, seeds):
    want_settings(answer, FIXES)
    for run in _paid_once(report, answer, seeds):
        unknown = run.value("operations of unknown outcome")
        report.always("at most 2 of 20 payments end without a reply", unknown <= 2, run, f"{int(unknown)} of 20 are unknown")


def _brief(fault):
    return set(fault).isdisjoint({"every", "up", "down"}) and 0 < lc._nanoseconds(fault.get("for", 0)) <= 50 * 10**6


@exercise("duplicate a payment that has a token, with at most two faults", points=3, hints=[
    "The server executes a payment twice only if the terminal retries it and the server has forgotten it. Use one fault for each.",
    "The terminal retries when the reply to the payment is lost. Let the reply to the registration through, or nothing is executed.",
    "Each message takes 5 to 15 ms. Work out the earliest and the latest time of the reply, and restart the server before the retry arrives.",
], levels=[{"start": 140 + 110 * level} for level in range(LEVELS)], task="Your terminal begins its payment at **{start} ms**.")
def exercise_4(answer, report, seeds, start=None):
    want(isinstance(answer, list) and all(isinstance(f, dict) for f in answer), answer, "a list of faults in scenario syntax")
    report.always("there are at most two faults", len(answer) <= 2, detail=f"{len(answer)} faults")
    if start:
        report.always("each fault happens once, and lasts at most 50 ms", all(map(_brief, answer)))
    attacked = (one_payment(start) if start else QUIET) | {"faults": answer}
    window = {"from_": f"{(start or 40) - 10}ms", "to": f"{(start or 40) + 260}ms"}
    runs = lc.runs("shop-restarts", attacked, seeds)
    spared = [run for run in runs if "took effect twice" not in run.verdict("effects-once")["detail"]]
    for run in runs:
        report.sometimes("a payment takes effect twice with the table in memory", run not in spared, run, window=window)
    report.always("that happens with at least half of the seeds", 2 * len(spared) <= len(seeds), spared[0] if spared else None,
                  f"it happens with {len(seeds) - len(spared)} of {len(seeds)}", window)
    for run in lc.runs("shop-restarts", attacked | {"params.bug": None}, list(seeds)[:10]):
        report.always("with the table on disk the same faults do no harm", run.holds("effects-once"), run, run.verdict("effects-once")["detail"], window)


FIXES = ["clients.tokens", "clients.repeat", "clients.retry", "clients.deadline", "params.bug", "params.expiry"]

VERSION_1 = [(exercise_1, 3), (exercise_2, 2), (_settings, 4), (exercise_4, 3)]
