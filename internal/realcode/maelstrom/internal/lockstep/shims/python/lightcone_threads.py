"""Replaces the C modules _thread and _queue. The rest of threading, queue and concurrent.futures builds on them."""
from __future__ import annotations

import _thread
import sys
from collections import deque

from lightcone_scheduler import Thread, scheduler

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable


class Lock:
    def __init__(self) -> None:
        self._held = False
        self._waiters: list[Thread] = []

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        if timeout != -1 and (timeout < 0 or not blocking):
            raise ValueError("timeout must be a non-negative number, and needs a blocking call")
        scheduler.preempt()
        if self._held:
            limit = 0 if not blocking else None if timeout == -1 else timeout
            if not scheduler.wait_for(lambda: not self._held, limit, self._waiters):
                return False
        self._held = True
        return True

    __enter__ = acquire

    def release(self) -> None:
        if not self._held:
            raise RuntimeError("release unlocked lock")
        self._held = False
        if self._waiters:
            scheduler.wake_one(self._waiters)

    def __exit__(self, *_: object) -> None:
        self.release()
        scheduler.preempt()

    def locked(self) -> bool:
        scheduler.preempt()
        return self._held

    def _at_fork_reinit(self) -> None:
        self._held = False


class RLock(Lock):
    _owner: Thread | None = None
    _count = 0

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        if self._owner is not scheduler.current and not Lock.acquire(self, blocking, timeout):
            return False
        self._owner = scheduler.current
        self._count += 1
        return True

    __enter__ = acquire

    def release(self) -> None:
        if self._owner is not scheduler.current:
            raise RuntimeError("cannot release un-acquired lock")
        self._count -= 1
        if not self._count:
            self._release_save()

    # threading.Condition calls the next three methods.

    def _is_owned(self) -> bool:
        return self._owner is scheduler.current

    def _release_save(self) -> int:
        count, self._count, self._owner = self._count, 0, None
        Lock.release(self)
        return count

    def _acquire_restore(self, count: int) -> None:
        self.acquire()
        self._count = count

    def _recursion_count(self) -> int:
        return self._count if self._is_owned() else 0


class Handle:
    """The _ThreadHandle with which Python 3.13 and later join a thread."""

    def __init__(self, ident: int = 0) -> None:
        self.ident = ident
        self._done = False
        self._waiters: list[Thread] = []

    def is_done(self) -> bool:
        scheduler.preempt()
        return self._done

    def join(self, timeout: float | None = None) -> None:
        scheduler.preempt()
        scheduler.wait_for(lambda: self._done, timeout, self._waiters)

    def _set_done(self) -> None:
        self._done = True
        while self._waiters:
            scheduler.wake_one(self._waiters)


sentinels: dict[Thread, Lock] = {}  # the locks with which older versions join a thread
non_daemons: dict[int, Handle] = {}


def set_sentinel() -> Lock:
    lock = sentinels[scheduler.current] = Lock()
    return lock


def start_joinable_thread(function: Callable[[], object], handle: Handle | None = None, daemon: bool = True) -> Handle:
    started = handle or Handle()

    def body() -> None:
        try:
            function()
        finally:
            non_daemons.pop(started.ident, None)
            started._set_done()
            if scheduler.current in sentinels:
                sentinels.pop(scheduler.current).release()

    started.ident = scheduler.start(body).ident
    if not daemon:
        non_daemons[started.ident] = started
    return started


def start_new_thread(function: Callable[..., object], args: tuple[Any, ...], kwargs: dict[str, Any] | None = None) -> int:
    return start_joinable_thread(lambda: function(*args, **kwargs or {})).ident


def shutdown() -> None:
    while non_daemons:
        next(iter(non_daemons.values())).join()


class Empty(Exception):
    """Raised by a get that does not block, or that times out."""


class SimpleQueue:
    def __init__(self) -> None:
        self._items: deque[object] = deque()
        self._waiters: list[Thread] = []

    def __class_getitem__(cls, _: object) -> type:
        return cls

    def put(self, item: object, block: bool = True, timeout: float | None = None) -> None:
        self._items.append(item)
        scheduler.wake_one(self._waiters)

    put_nowait = put

    def get(self, block: bool = True, timeout: float | None = None) -> object:
        if block and timeout is not None and timeout < 0:
            raise ValueError("'timeout' must be a non-negative number")
        scheduler.preempt()
        if not scheduler.wait_for(self._items.__len__, timeout if block else 0, self._waiters):
            raise Empty
        return self._items.popleft()

    def get_nowait(self) -> object:
        return self.get(False)

    def qsize(self) -> int:
        scheduler.preempt()
        return len(self._items)

    def empty(self) -> bool:
        return not self.qsize()


def install() -> None:
    # These are new modules, since the import system and the scheduler keep using the real _thread.
    threads = sys.modules["_thread"] = type(sys)("_thread")
    vars(threads).update(
        vars(_thread), allocate_lock=Lock, LockType=Lock, lock=Lock, RLock=RLock, start_new_thread=start_new_thread,
        get_ident=lambda: scheduler.current.ident, get_native_id=lambda: scheduler.current.ident, _set_sentinel=set_sentinel,
        start_joinable_thread=start_joinable_thread, _ThreadHandle=Handle, _make_thread_handle=Handle, _shutdown=shutdown,
        _get_main_thread_ident=lambda: scheduler.main.ident,
    )
    queues = sys.modules["_queue"] = type(sys)("_queue")
    vars(queues).update(Empty=Empty, SimpleQueue=SimpleQueue)
    for name in "threading", "queue":
        if name in sys.modules:  # a .pth file has imported it
            __import__("importlib").reload(sys.modules[name])
