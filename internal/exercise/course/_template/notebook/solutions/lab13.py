"""The solution, and wrong answers with the requirement that each must violate. lightcone lab pack tries them."""

from typing import Any

from solutions import Wrong


def answer_1(given: Any) -> Any:
    """The longest silence is between a heartbeat without delay and one that takes 80 ms. given has the student's parameters."""
    return given.interval + 80


WRONG = {
    1: [
        Wrong(lambda given: given.interval + 40, "n1 is never suspected", "adds the mean delay, not the longest"),
        Wrong(lambda given: 5000, "a timeout that is 25 ms shorter makes a mistake", "is safe, but not the shortest"),
    ],
}
