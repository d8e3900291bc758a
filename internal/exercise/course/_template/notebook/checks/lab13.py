"""The checks. Each function exercise_N checks the value of answer_N in the notebook."""

from typing import Any

import lightcone as lc
from labs import Report, exercise, want_number

# Each student gets one of these 17 sets of parameters. Without levels, all students have the same exercise.
LEVELS = [{"interval": 100 + 40 * level} for level in range(17)]

HINTS = [
    "The timeout restarts whenever a heartbeat arrives.",
    "Which delays of two consecutive heartbeats give the longest silence?",
]


@exercise("find the shortest timeout that is never wrong", points=5, hints=HINTS, levels=LEVELS,
          task="Your n1 sends a heartbeat every **{interval} ms**.")
def exercise_1(answer: Any, report: Report, seeds: range, interval: int) -> None:
    timeout = want_number(answer, 30, 5000)  # refuses anything else, with a message for the student

    def runs(milliseconds: float) -> Any:
        return lc.measured("lab13", {"params.interval": f"{interval}ms", "params.timeout": f"{milliseconds}ms"}, seeds)

    # A student sees the diagram of the first run that violates a requirement.
    for run in runs(timeout):
        report.always("n1 is never suspected", run.value("mistakes") == 0, run)
    for run in runs(timeout - 25):
        report.sometimes("a timeout that is 25 ms shorter makes a mistake", run.value("mistakes") > 0, run)
