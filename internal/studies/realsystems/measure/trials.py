"""What all trials share: the cases, the deadline, the writing client and the CSV file. Times are in seconds."""
import collections
import csv
import dataclasses
import itertools
import os
import threading
import time
from collections.abc import Callable, Sequence
from typing import Generic, Literal, TextIO, TypeVar

import psutil

import machine

POLL_SECONDS = 0.5
WRITE_INTERVAL_SECONDS = 0.2
# A system is still down if a watch ends with a silence longer than this.
DOWN_SECONDS = 3
# An acknowledgment this soon after a fault may have been in flight, so it shows no recovery.
IN_FLIGHT_SECONDS = 1

COLUMNS = """utc system fault how longest_gap_s gap_began_s watched_s still_down back_after_repair_s
    acknowledged lost primary_changed note load versions""".split()

Server = TypeVar("Server")


@dataclasses.dataclass(frozen=True)
class Case:
    """The columns that say what a trial measures."""

    system: str
    fault: str
    # A kill closes the server's connections, so its peers know at once. A freeze is silent, like a dead host.
    how: Literal["kill", "freeze"]

    def __str__(self) -> str:
        return f"{self.system}.{self.fault}.{self.how}"

    def inject(self, victims: Sequence[psutil.Process]) -> float:
        """Kill or freeze the victims, and return the time of the fault."""
        if self.how == "kill":
            machine.kill(victims)
        else:
            machine.freeze(victims)
        return time.monotonic()


class Deadline:
    """The time at which every lane must have finished."""

    def __init__(self, seconds: float) -> None:
        self._end = time.monotonic() + seconds

    def left(self) -> float:
        return self._end - time.monotonic()

    def wait(self, condition: Callable[[], bool], seconds: float, every: float = POLL_SECONDS) -> bool:
        """Report whether the condition comes to hold within the given time, and before the deadline."""
        end = min(time.monotonic() + seconds, self._end)
        while not condition():
            if time.monotonic() >= end:
                return False
            time.sleep(every)
        return True


@dataclasses.dataclass
class Outage:
    """The longest time without an acknowledgment after a fault. Each field is a column."""

    longest_gap_s: float
    gap_began_s: float  # after the fault
    watched_s: float
    still_down: bool
    back_after_repair_s: float | None = None  # only if a repair ended the outage


@dataclasses.dataclass(frozen=True)
class Ack(Generic[Server]):
    at: float
    value: int
    server: Server


class Client(Generic[Server]):
    """Tries to write a new value five times a second, for the length of a with block.

    write returns the server that acknowledged the value, or None.
    """

    def __init__(self, write: Callable[[int], Server | None], deadline: Deadline) -> None:
        self.acks: list[Ack[Server]] = []  # only grows, so other threads may read it
        self._write = write
        self._deadline = deadline
        self._stopped = threading.Event()
        name = f"the client of {threading.current_thread().name}"
        self._thread = threading.Thread(target=self._run, name=name, daemon=True)

    def __enter__(self) -> "Client[Server]":
        self._thread.start()
        return self

    def __exit__(self, *exception: object) -> None:
        self._stopped.set()
        self._thread.join()

    def warm_up(self, seconds: float) -> None:
        """Wait, and then fail unless writes succeed. An outage must not begin before its fault."""
        time.sleep(seconds)
        if not self._acks_since(time.monotonic() - DOWN_SECONDS):
            raise RuntimeError("writes fail before the fault")

    def watch(self, fault_at: float, seconds: float) -> Outage:
        """Watch for a fixed time, for a fault that stops the writes late or never."""
        time.sleep(seconds)
        return self._outage(fault_at)

    def watch_recovery(self, fault_at: float, acks: int, seconds: float) -> Outage:
        """Watch until that many writes have succeeded, but at most for the given time."""
        self._deadline.wait(lambda: len(self._acks_since(fault_at + IN_FLIGHT_SECONDS)) >= acks, seconds)
        return self._outage(fault_at)

    def time_to_next_ack(self, start: float, seconds: float) -> float | None:
        """Return the time from start to the next acknowledgment, or None if none comes in the given time."""
        if not self._deadline.wait(lambda: bool(self._acks_since(start)), seconds):
            return None
        return self._acks_since(start)[0].at - start

    def _run(self) -> None:
        while not self._stopped.is_set():
            next_write_at = time.monotonic() + WRITE_INTERVAL_SECONDS
            value = time.monotonic_ns()  # differs from the values of earlier trials on the same cluster
            server = self._write(value)
            if server is not None:
                self.acks.append(Ack(time.monotonic(), value, server))
            self._stopped.wait(next_write_at - time.monotonic())

    def _acks_since(self, start: float) -> list[Ack[Server]]:
        return [ack for ack in self.acks if ack.at > start]

    def _outage(self, fault_at: float) -> Outage:
        times = [fault_at] + [ack.at for ack in self._acks_since(fault_at)]
        now = time.monotonic()
        gaps = itertools.pairwise(times + [now])
        began, ended = max(gaps, key=lambda gap: gap[1] - gap[0])
        return Outage(
            longest_gap_s=ended - began,
            gap_began_s=began - fault_at,
            watched_s=now - fault_at,
            still_down=now - times[-1] > DOWN_SECONDS,
        )


class Table:
    """A CSV file with one row for each trial. Several lanes write to it."""

    def __init__(self, file: TextIO, versions: str) -> None:
        self.trials: collections.Counter[Case] = collections.Counter()
        self._versions = versions
        self._lock = threading.Lock()
        self._writer = csv.DictWriter(file, COLUMNS, lineterminator="\n")
        self._writer.writeheader()

    def record(self, case: Case, outage: Outage, acks: list[Ack[Server]], stored: set[int] | None, note: str) -> None:
        """Add a trial. stored has the values on the last server to acknowledge, or is None if that server is down."""
        row = dataclasses.asdict(case) | dataclasses.asdict(outage)
        row["utc"] = time.strftime("%FT%TZ", time.gmtime())
        row["acknowledged"] = len(acks)
        if stored is not None:
            row["lost"] = sum(ack.value not in stored for ack in acks)
        row["primary_changed"] = acks[-1].server is not acks[0].server
        row["note"] = note
        row["load"] = os.getloadavg()[0]
        row["versions"] = self._versions
        with self._lock:
            self._writer.writerow({column: _cell(value) for column, value in row.items()})
            self.trials[case] += 1


def _cell(value: object) -> object:
    if isinstance(value, bool):
        return int(value)
    if isinstance(value, float):
        return round(value, 2)
    return value
