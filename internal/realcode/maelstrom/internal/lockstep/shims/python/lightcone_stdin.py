"""Serves standard input from the steps, and makes waiting for files take virtual time."""
from __future__ import annotations

import errno
import io
import os
import select
import sys

from lightcone_scheduler import scheduler
from lightcone_threads import Lock

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Iterable

real_open, real_read, real_select, real_set_blocking = io.open, os.read, select.select, os.set_blocking

# Descriptor 0 becomes an empty pipe, whose flags the program may change without harm to the protocol.
os.dup2(os.pipe()[0], 0)
STDIN, STDOUT = os.fstat(0), os.fstat(1)


def is_stdin(fd: int) -> bool:
    return fd == 0 or os.path.samestat(os.fstat(fd), STDIN)


def take(size: int) -> bytes | None:
    """Returns at most one line, so that no message hides from select in a buffer. None means that it would block."""
    scheduler.preempt()
    lines = scheduler.input
    if not lines and not scheduler.wait_for(lines.__len__, None if os.get_blocking(0) else 0):
        return None
    line = lines.popleft()
    if 0 <= size < len(line):
        lines.appendleft(line[size:])
        return line[:size]
    return line


class Stdin(io.BufferedIOBase):
    """Stands in for io.BufferedReader, which would hold a real lock while it waits."""

    name = "<stdin>"
    mode = "rb"

    def __init__(self) -> None:
        self.raw: Any = self
        self._lock = Lock()

    def fileno(self) -> int:
        return 0

    def readable(self) -> bool:
        return True

    def read1(self, size: int | None = -1) -> bytes:
        return take(-1 if size is None else size) or b""

    readline = read1

    def read(self, size: int | None = -1) -> bytes:
        data = b""
        wanted = sys.maxsize if size is None or size < 0 else size
        with self._lock:
            while len(data) < wanted and (part := take(wanted - len(data))):
                data += part
        return data


class RawStdin(Stdin):
    def read(self, size: int | None = -1) -> bytes:
        return super().read() if size is None or size < 0 else self.read1(size)


def open_file(file: Any, mode: str = "r", buffering: int = -1, encoding: str | None = None, errors: str | None = None,
              newline: str | None = None, *args: Any, **kwargs: Any) -> Any:
    if not (is_stdin(file) if isinstance(file, int) else os.fsdecode(file) in ("/dev/stdin", "/dev/fd/0")):
        return real_open(file, mode, buffering, encoding, errors, newline, *args, **kwargs)
    stream: Any = Stdin() if buffering else RawStdin()
    stream.raw = RawStdin()
    if "b" not in mode:
        stream = io.TextIOWrapper(stream, encoding, errors, newline)
        stream.mode = mode
    return stream


def read(fd: int, size: int) -> bytes:
    if not is_stdin(fd):
        return real_read(fd, size)
    data = take(size)
    if data is None:
        raise BlockingIOError(errno.EAGAIN, os.strerror(errno.EAGAIN))
    while scheduler.input and len(data) + len(scheduler.input[0]) <= size:  # a pipe returns all that is waiting
        data += scheduler.input.popleft()
    return data


def set_blocking(fd: int, blocking: bool) -> None:
    if not os.path.samestat(os.fstat(fd), STDOUT):  # the size of a partial write would depend on the host's speed
        real_set_blocking(fd, blocking)


def descriptor(file: Any) -> int:
    return file if isinstance(file, int) else int(file.fileno())


def select_files(readers: Iterable[Any], writers: Iterable[Any], _: Iterable[Any],
                 timeout: float | None = None) -> tuple[list[Any], list[Any], list[Any]]:
    if timeout is not None and timeout < 0:
        raise ValueError("timeout must be non-negative")
    stdins: list[Any] = []
    others: list[Any] = []
    for file in readers:
        (stdins if is_stdin(descriptor(file)) else others).append(file)
    writable = list(writers)  # writes block instead
    readable: list[Any] = []

    def is_ready() -> bool:
        readable[:] = real_select(others, (), (), 0)[0] if others else ()
        if scheduler.input:
            readable.extend(stdins)
        return bool(readable or writable)

    scheduler.preempt()
    if not scheduler.wait_for(is_ready, timeout) and stdins:
        scheduler.current.polled_input = True
    return readable, writable, []


class Poll:
    """Stands in for select.poll."""

    def __init__(self, *_: object, **__: object) -> None:
        self._masks: dict[int, int] = {}

    def register(self, fd: Any, eventmask: int = select.POLLIN | select.POLLOUT) -> None:
        if eventmask & select.POLLOUT and is_stdin(descriptor(fd)):
            eventmask &= ~select.POLLOUT
        self._masks[descriptor(fd)] = eventmask

    modify = register

    def unregister(self, fd: Any) -> None:
        del self._masks[descriptor(fd)]

    def poll(self, timeout: float | None = None) -> list[tuple[int, int]]:
        masks = self._masks
        readable, writable, _ = select_files(
            [fd for fd in masks if masks[fd] & select.POLLIN], [fd for fd in masks if masks[fd] & select.POLLOUT], (),
            None if timeout is None or timeout < 0 else timeout / 1000)
        return [(fd, select.POLLIN * (fd in readable) | select.POLLOUT * (fd in writable)) for fd in sorted({*readable, *writable})]


class Epoll(Poll):
    """Stands in for select.epoll, and is always level-triggered."""

    def poll(self, timeout: float | None = None, maxevents: int = -1) -> list[tuple[int, int]]:
        return super().poll(None if timeout is None else timeout * 1000)

    def close(self) -> None:
        self._masks.clear()

    def __enter__(self) -> Epoll:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
