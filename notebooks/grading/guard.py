"""Sets the limits of the student's process, and kills it and all its descendants when the grader is done or dies."""

import contextlib
import ctypes
import os
import pathlib
import resource
import select
import signal
import sys

PR_SET_CHILD_SUBREAPER = 36
FILE_BYTES = 256 << 20


def fork(lifeline: int, replies: int, memory: int) -> None:
    """Return in a new process with limits. The calling process stays behind to clean up, and never returns.

    lifeline is a pipe that only the grader holds open for writing.
    """
    if sys.platform == "linux":  # adopt orphans, so that a process cannot escape by starting a session of its own
        ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    worker = os.fork()
    if worker == 0:
        os.close(lifeline)
        for kind, limit in ((resource.RLIMIT_DATA, memory), (resource.RLIMIT_FSIZE, FILE_BYTES), (resource.RLIMIT_CORE, 0)):
            with contextlib.suppress(ValueError):  # the inherited limit is lower, or the system lacks this one
                resource.setrlimit(kind, (limit, limit))
        return
    try:
        _wait(worker, lifeline, replies)
    finally:
        _kill_descendants()
        os.killpg(0, signal.SIGKILL)


def _wait(worker: int, lifeline: int, replies: int) -> None:
    """Wait until the lifeline closes. If the worker ends first, tell the grader how."""
    while not select.select([lifeline], [], [], 0.05)[0]:
        pid, status = os.waitpid(worker, os.WNOHANG)
        if pid:
            os.write(replies, b'{"ended": %d}\n' % os.waitstatus_to_exitcode(status))
            return


def _kill_descendants() -> None:
    while children := _children():
        for pid in children:
            os.kill(pid, signal.SIGKILL)
        for pid in children:
            os.waitpid(pid, 0)


def _children() -> list[int]:
    found = []
    for stat in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError, IndexError):  # the process has just ended
            if int((stat / "stat").read_bytes().rpartition(b")")[2].split()[1]) == os.getpid():
                found.append(int(stat.name))
    return found
