#!/usr/bin/python3
"""Measure the outages of real Patroni and Redis Sentinel on loopback, with their default timers.

A lane repeats one fault on its own cluster, and all lanes run side by side. OUTDIR gets patroni.csv and sentinel.csv,
with one row for each trial, and the servers' logs in logs.tar.gz. The exit code is 1 if a lane fails or a case has no
trial.

Run one measurement at a time, on an idle machine. It needs one core, 2 GB of memory and 4 GB in the temporary folder.
".ci/install real-systems" installs the servers.
"""
import argparse
import contextlib
import os
import signal
import sys
import tarfile
import tempfile
import threading
import time
import traceback
from collections.abc import Iterator
from pathlib import Path

INSTALL_ADVICE = "run .ci/install real-systems, and use /usr/bin/python3"

sys.dont_write_bytecode = True  # keeps __pycache__ out of the repository
try:
    import patroni_lanes
    import patroni_servers
    import sentinel_lanes
    import sentinel_servers
    from machine import Machine, drop_privileges, isolate_environment, reap
    from trials import POLL_SECONDS, Case, Deadline, Table
except ModuleNotFoundError as missing:
    sys.exit(f"measure.py: {missing}; {INSTALL_ADVICE}")

DEFAULT_SECONDS = 660
# The lanes' deadline comes this long before the time limit, to leave time for the overtime and for removing the servers.
CLOSING_SECONDS = 20
# A lane may need this long to record an outage that lasts until the deadline.
OVERTIME_SECONDS = 5
# The longest trial must fit once, after a few seconds of setup.
MIN_SECONDS = sentinel_lanes.MAJORITY_TRIAL_SECONDS + CLOSING_SECONDS + 15
# The standard error of fewer trials says little.
WANTED_TRIALS = 3
LINE_BUFFERED = 1


def main() -> int:
    arguments = parse_arguments()
    try:
        problems = measure(arguments.outdir, Deadline(arguments.seconds - CLOSING_SECONDS))
    except OSError as error:
        problems = [str(error)]
    for problem in problems:
        print(f"measure.py: {problem}", file=sys.stderr)
    return 1 if problems else 0


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("outdir", metavar="OUTDIR", type=Path, help="write the results here, replacing earlier ones")
    parser.add_argument("--seconds", type=int, default=DEFAULT_SECONDS,
                        help=f"limit the wall time (default {DEFAULT_SECONDS}, at least {MIN_SECONDS})")
    arguments = parser.parse_args()
    if arguments.seconds < MIN_SECONDS:
        parser.error(f"--seconds is {arguments.seconds}, want at least {MIN_SECONDS} for one trial of each case")
    return arguments


def measure(outdir: Path, deadline: Deadline) -> list[str]:
    """Run all lanes, and return the problems."""
    interrupted = catch_signals()
    with contextlib.ExitStack() as stack:
        # The files are opened first, since the unprivileged user may have no access to outdir.
        outdir.mkdir(parents=True, exist_ok=True)
        patroni_file = stack.enter_context(open(outdir / "patroni.csv", "w", LINE_BUFFERED))
        sentinel_file = stack.enter_context(open(outdir / "sentinel.csv", "w", LINE_BUFFERED))
        logs = stack.enter_context(tarfile.open(outdir / "logs.tar.gz", "w:gz"))
        drop_privileges()
        machine = stack.enter_context(temporary_machine(logs))
        try:
            patroni = Table(patroni_file, patroni_servers.versions())
            sentinel = Table(sentinel_file, sentinel_servers.versions())
        except FileNotFoundError as error:
            return [f"{error}; {INSTALL_ADVICE}"]

        lanes: list[patroni_lanes.Lane | sentinel_lanes.Lane] = []
        lanes += patroni_lanes.lanes(machine, patroni, deadline)
        lanes += sentinel_lanes.lanes(machine, sentinel, deadline)
        print(f"Measuring in {len(lanes)} lanes as user {os.getuid()}, for up to {deadline.left():.0f} s.", flush=True)
        threads = [threading.Thread(target=lane.run, name=f"lane {lane.case}", daemon=True) for lane in lanes]
        problems = run_side_by_side(threads, deadline, interrupted)
    if interrupted.is_set():
        return ["interrupted"]
    problems += report_trials(patroni, patroni_lanes.CASES)
    problems += report_trials(sentinel, sentinel_lanes.CASES)
    return problems


def catch_signals() -> threading.Event:
    """Turn a request to exit into an event. An exception could abort the cleanup, and leave frozen servers behind."""
    interrupted = threading.Event()
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) != signal.SIG_IGN:  # nohup must keep its effect
            signal.signal(number, lambda *_: interrupted.set())
    return interrupted


@contextlib.contextmanager
def temporary_machine(logs: tarfile.TarFile) -> Iterator[Machine]:
    """Provide a Machine, and afterwards keep only its servers' logs."""
    with tempfile.TemporaryDirectory(prefix="lightcone-real-systems-") as name:
        folder = Path(name)
        isolate_environment(folder)
        machine = Machine(folder)
        try:
            yield machine
        finally:
            machine.close()
            for log in sorted(folder.glob("*.log")):
                logs.add(log, log.name)


def run_side_by_side(threads: list[threading.Thread], deadline: Deadline, interrupted: threading.Event) -> list[str]:
    """Run the lanes' threads, and return their failures and those of their clients. A failure stops no other lane."""
    failures = []

    def report(failure: threading.ExceptHookArgs) -> None:
        failures.append(f"{threading.current_thread().name} failed: {failure.exc_value}; see logs.tar.gz")
        traceback.print_exception(failure.exc_value)

    threading.excepthook = report
    for thread in threads:
        thread.start()
    running = threads
    while running and deadline.left() > -OVERTIME_SECONDS and not interrupted.is_set():
        time.sleep(POLL_SECONDS)
        reap()
        running = [thread for thread in running if thread.is_alive()]
    # A lane that still runs will fail when its servers are killed, which tells nothing new.
    threading.excepthook = lambda _: None
    return failures + [f"{thread.name} has not finished in time; see logs.tar.gz" for thread in running]


def report_trials(table: Table, cases: list[Case]) -> list[str]:
    """Print each case's number of trials, and return a problem for each case without one."""
    problems = []
    for case in cases:
        count = table.trials[case]
        warning = f" (want at least {WANTED_TRIALS})" if count < WANTED_TRIALS else ""
        print(f"{case.system:16} {case.fault:17} {case.how:7} trials: {count}{warning}")
        if count == 0:
            problems.append(f"{case} has no trial; raise --seconds, or see logs.tar.gz")
    return problems


if __name__ == "__main__":
    sys.exit(main())
