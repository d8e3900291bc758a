"""Lab 11, slow is worse than dead: how does a caller survive a slow dependency?

Arrivals and service times are constant, so a seed only shifts the arrivals. The checks use seed 1, as the notebook does.
"""

from collections.abc import Sequence
from typing import Any

import lightcone as lc
from labkit.variants import LEVELS
from labs import Example, Hint, Report, Undisclosed, exercise, too, want, want_number, want_pair
from support.lab11 import CALL

TIMELINE = {"file": "course.svg"}


def _total(run: lc.Run, outcome: str) -> int:
    """Count the users' requests with this outcome."""
    return int(run.csv("users.csv")[outcome].sum())


@exercise("choose the longest timeout with which the shop rejects no page", points=2, hints=[
    "Little's law: the number of busy workers is the arrival rate times the time for which a page holds a worker.",
    "While reviews is slow, a page holds its worker for the shop's own work, and then for the whole timeout.",
], levels=[{"workers": 12 + level, "rate": round((12 + level) / (0.1 * 1.12**level + 0.04))} for level in range(LEVELS)],
    task="Your shop has **{workers}** workers, receives **{rate}** pages per second, and works on each for **40 ms** before the call.")
def exercise_1(answer: Any, report: Report, seeds: Sequence[int], workers: int, rate: int) -> None:
    want_number(answer, 1, 10_000)
    shop = {"services.shop.workers": workers, "services.shop.time": "40ms", "clients.workload.rate": f"{rate}/s", "duration": "6s"}
    # A microsecond less, so that a worker that becomes free just as a page arrives counts as free.
    run, longer = (lc.run("reviews", shop | {f"{CALL}.timeout": f"{ms - 0.001:.3f}ms"}) for ms in (answer, 1.05 * answer))
    report.always("the shop rejects no page", _total(run, "queue_full") == 0, run, window=TIMELINE)
    report.sometimes("a page is served without reviews", _total(run, "degraded") > 0, run, window=TIMELINE)
    report.always("with a timeout that is 5 % longer, it rejects a page", _total(longer, "queue_full") > 0, Undisclosed(longer),
                  "this timeout is safe too", TIMELINE)


@exercise("find the smallest and the largest bulkhead that work", points=3, hints=[
    "Apply Little's law twice: to the calls while reviews is healthy, and to the shop's own work.",
    "When reviews is slow, the bulkhead is always full. The remaining workers must be enough for the shop's own work on every page.",
    "If 2.5 requests are in progress on average, there are sometimes 3.",
], levels=[{"healthy": 25 + 10 * level, "own": 25 + 10 * (level % 3), "workers": 9 + level + level % 3 + level % 4}
           for level in range(LEVELS)],
    task="Your shop has **{workers}** workers, receives **100** pages per second, and works on each for **{own} ms** before the call. "
         "When healthy, reviews responds in **{healthy} ms**.")
def exercise_2(answer: Any, report: Report, seeds: Sequence[int], healthy: int, own: int, workers: int) -> None:
    smallest, largest = map(int, want_pair(answer, "a pair of whole numbers: the smallest and the largest limit"))
    want(1 <= smallest <= largest <= 1000, answer, "two limits from 1 to 1000, the smaller one first")
    shop = {"services.shop.workers": workers, "services.shop.time": f"{own}ms", "services.reviews.time": f"{healthy}ms",
            "clients.workload.rate": "100/s", "duration": "3s"}
    run = lc.run("reviews", shop | {f"{CALL}.limit": smallest, "faults": None})
    report.always("every page has reviews while reviews is healthy", _total(run, "degraded") == 0, run, window=TIMELINE)
    if smallest > 1:
        run = lc.run("reviews", shop | {f"{CALL}.limit": smallest - 1, "faults": None})
        report.always("a smaller limit drops reviews needlessly", _total(run, "degraded") > 0, Undisclosed(run),
                      "this limit works too", TIMELINE)
    run = lc.run("reviews", shop | {f"{CALL}.limit": largest})
    report.always("the shop rejects no page while reviews is slow", _total(run, "queue_full") == 0, run, window=TIMELINE)
    report.sometimes("the bulkhead is full", _total(run, "degraded") > 0, run, window=TIMELINE)
    run = lc.run("reviews", shop | {f"{CALL}.limit": largest + 1})
    report.always("with a larger limit, it rejects a page", _total(run, "queue_full") > 0, Undisclosed(run),
                  "this limit works too", TIMELINE)


def _breaker(level: int) -> dict[str, int]:
    """Return a breaker whose probes stay 200 ms clear of the end of the fault, so that rounding does not decide an answer."""
    window, wait = 10 + 8 * level, 900 + 100 * (level % 5)
    while not 200 < (6000 - (2140 + 10 * window) - wait) % (wait + 160) < wait - 40:
        wait += 100
    return {"window": window, "wait": wait}


@exercise("predict when a circuit breaker first opens, and when it closes", points=3, hints=[
    Hint("The window is full of successes when the fault begins. How many failures open the breaker, and when does the last of them end?",
         "breaker opens"),
    "A call counts as a failure only when its timeout expires. That is also true of a probe.",
    Hint("Each failed probe adds the open time plus a timeout. Find the first probe that begins after reviews has recovered.",
         "breaker closes"),
], levels=[_breaker(level) for level in range(LEVELS)],
    task="Your breaker has a window of **{window}** calls, and stays open for **{wait} ms**.", prediction=True)
def exercise_3(answer: Any, report: Report, seeds: Sequence[int], window: int, wait: int) -> None:
    want(isinstance(answer, (tuple, list)) and len(answer) == 2, answer, "a pair of times in ms")
    run = lc.run("reviews", {f"{CALL}.timeout": "150ms", f"{CALL}.breaker": {"window": window, "open": f"{wait}ms"}})
    marks = run.csv("marks.csv")
    example = Example("reviews", {f"{CALL}.timeout": "50ms", f"{CALL}.breaker": {"window": 4, "open": "4500ms"}},
                      "a window of 4 calls, a timeout of 50 ms, and 4500 ms open")
    report.sometimes("a probe fails", marks["what"].str.contains("opens its breaker").sum() > 1)
    for claimed, change, tolerance in zip(answer, ("opens", "closes"), (35, 80)):
        want_number(claimed, 100, 9900)
        ms = 1000 * marks.loc[marks["what"].str.contains(f"{change} its breaker"), "time_s"].iloc[0]
        report.always(f"the time at which the breaker {change} is right", abs(claimed - ms) <= tolerance, example, too(claimed, ms),
                      TIMELINE)


def _slowed(ms: float, factor: float) -> lc.Run:
    run: lc.Run = lc.run("pool", {"services.api.time": f"{ms}ms", "clients.workload.operations": 100, "duration": "3s",
                                  "faults": [{"kind": "slow", "service": "api", "instance": 0, "factor": factor, "at": "0s"}]})
    return run


@exercise("find the smallest slowdown of one instance that makes round robin miss a timeout", points=3, hints=[
    "Round robin gives the slow instance its full share. How many requests does it get, and how far apart?",
    "If it cannot keep up, it works without a break from its first request on. Its last request waits longest.",
    "Compare the time at which it finishes all its requests with the time at which the last one times out.",
], levels=[{"ms": round(30 / 1.08**level, 1)} for level in range(LEVELS)], task="Your instances normally take **{ms} ms** per request.")
def exercise_4(answer: Any, report: Report, seeds: Sequence[int], ms: float) -> None:
    want_number(answer, 1.1, 1000)
    run, milder = _slowed(ms, float(answer)), _slowed(ms, 0.95 * float(answer))
    report.sometimes("a request times out", _total(run, "timed_out") > 0, run, window=TIMELINE)
    report.always("none times out with a factor that is 5 % smaller", _total(milder, "timed_out") == 0, Undisclosed(milder),
                  window=TIMELINE)


def _surge(warm_up: float, seconds: float) -> tuple[lc.Run, bool]:
    """Return the run with this warm-up time, and whether every request takes at most this many seconds."""
    run = lc.run("surge", {"services.api.scale.warm-up": f"{warm_up:.3f}s", "clients.deadline": f"{seconds}s",
                           "duration": f"{round(4 + 2.2 * seconds)}s"})
    return run, run.value("operations that failed") == 0


@exercise("choose the longest warm-up time with which the autoscaler keeps up", points=3, hints=[
    "Utilization cannot exceed 100 %. How many instances does the autoscaler ask for at each step, and when is that enough?",
    "Waits grow for as long as the load exceeds the capacity. The longest is that of the request which is served just as that ends.",
    "Call the warm-up time w. Count the requests served until then, and work out when the last of them arrived.",
], levels=[{"seconds": round(3 * 1.12**level, 1)} for level in range(LEVELS)], task="Your users wait at most **{seconds} s**.")
def exercise_5(answer: Any, report: Report, seeds: Sequence[int], seconds: float) -> None:
    want_number(answer, 0, 100)
    run, in_time = _surge(answer, seconds)
    report.always("every request gets its response in time", in_time, run, window=TIMELINE)
    report.sometimes("the autoscaler adds instances", run.csv("services.csv")["instances"].max() > 2, run, window=TIMELINE)
    slower, in_time = _surge(1.1 * answer, seconds)
    report.always("a warm-up that is 10 % longer is too slow", not in_time, Undisclosed(slower), "this one is fast enough too", TIMELINE)
