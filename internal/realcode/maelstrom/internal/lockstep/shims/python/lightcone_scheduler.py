"""Runs one thread at a time, and ends the step when no thread can run. docs/reference/maelstrom.md specifies the protocol."""
from __future__ import annotations

import _random
import _thread
import os
import sys
from _heapq import heappop, heappush
from collections import deque

TYPE_CHECKING = False  # importing typing would slow every start
if TYPE_CHECKING:
    from typing import Callable

# A program that polls is never idle, so its operations are counted. When a step's budget is spent, the step ends, and
# the program continues after a delay that doubles for as long as it keeps polling.
FIRST_BUDGET = 20_000
POLLING_BUDGET = 300  # for each later step, and for each line of its input
EMPTY_POLL_COST = 10
REPEATED_POLL_COST = 50  # once the delay has reached its maximum
# A thread that waits for nothing may be working and not polling, so its budget grows, up to this many operations.
LONGEST_WORK = 500_000
MIN_DELAY_NS = 10_000
MAX_DELAY_NS = 10_000_000
# Without preemption, a loop that polls could hold a lock at the end of every step, and starve the thread that it waits for.
POLLING_PREEMPTION = 0.1
TICK_NS = 250  # what a reading of a clock takes; time.time returns a float, which has steps of 238 ns

AS_KERNEL_2 = os.environ.get("LIGHTCONE_KERNEL") == "2"
SEED = int(os.environ["LIGHTCONE_NODE_SEED"])
real_write = os.write
imports_in_progress = sys.modules["_frozen_importlib"]._module_locks


class Thread:
    """A real thread, which runs only while it is the scheduler's current thread."""

    def __init__(self, ident: int) -> None:
        self.ident = ident
        self.body: Callable[[], None] | None = None  # set until the thread first runs
        self.gate = _thread.allocate_lock()  # released to let the thread run
        self.gate.acquire()
        self.wait = 0  # the number of the wait that blocks it, or 0
        self.timed_out = False
        self.work = 0  # its operations since it last waited, slept or polled in vain
        self.polled_input = self.read_clock = False  # since its last sleep


class Scheduler:
    def __init__(self) -> None:
        self.now = self.wall = self.last_input = 0
        self.lead = 0  # how far readings have taken the clocks beyond the time of the step
        self.input: deque[bytes] = deque()
        self.main = self.current = Thread(1)
        self.threads = 1
        self.ready: list[Thread] = []
        self.waits = 0
        self.timers: list[tuple[int, int, Thread]] = []  # a heap of deadline, wait number and thread
        self.watchers: dict[Thread, Callable[[], object]] = {}  # threads that wait for a file to be ready
        self.switching = False  # the garbage collector may run a finalizer, which must not switch again
        self.budget = self.delay = 0
        self.random = _random.Random(SEED).random
        self.preemption = (0.0, 0.02, 0.1, 0.3)[int(self.random() * 4)]
        self.steps = open(os.dup(0), "rb")
        self.output = os.dup(1)
        self.read_step()

    def read_step(self) -> None:
        header = self.steps.readline().split()
        if not header:
            os._exit(0)
        self.lead = max(0, self.now + self.lead - int(header[1]))
        self.now, self.wall, count = int(header[1]), int(header[2]), int(header[3])
        for _ in range(count):
            self.input.append(self.steps.readline())
            self.last_input = self.now
        self.budget = POLLING_BUDGET * (1 + count) if self.delay else FIRST_BUDGET + POLLING_BUDGET * count
        timers = self.timers
        while timers and timers[0][0] <= self.now:
            _, wait, thread = heappop(timers)
            if thread.wait == wait:
                self.wake(thread)
                thread.timed_out = True
        if self.watchers:
            self.check_watchers()

    def end_step(self, delay: int) -> None:
        """Waits for the next step. A delay other than 0 means that the program is polling."""
        self.delay = delay
        timers = self.timers
        while timers and timers[0][2].wait != timers[0][1]:
            heappop(timers)
        if timers and (not delay or timers[0][0] - self.now < delay):
            delay = timers[0][0] - self.now
        real_write(self.output, b"\x1eidle %d\n" % (delay or -1))
        self.read_step()

    def check_watchers(self) -> None:
        for thread, is_ready in list(self.watchers.items()):
            if is_ready():
                self.wake(thread)

    def start(self, body: Callable[[], None]) -> Thread:
        self.threads += 1
        thread = Thread(self.threads)
        thread.body = body
        self.ready.append(thread)
        return thread

    def wake(self, thread: Thread) -> None:
        if thread.wait:
            thread.wait = 0
            self.ready.append(thread)

    def block(self, timeout: float | None = None, waiters: list[Thread] | None = None) -> bool:
        """Blocks the current thread, as a member of waiters, until it is woken. Returns False after timeout seconds."""
        thread = self.current
        thread.work = 0
        self.waits += 1
        if timeout is not None and timeout < 1e9:
            heappush(self.timers, (self.now + self.lead + max(1, round(timeout * 1e9)), self.waits, thread))
        thread.wait, thread.timed_out = self.waits, False
        if waiters is not None:
            waiters.append(thread)
        self.switch()
        if waiters and thread in waiters:
            waiters.remove(thread)
        return not thread.timed_out

    def wait_for(self, is_done: Callable[[], object], timeout: float | None, waiters: list[Thread] | None = None) -> bool:
        """Blocks until is_done() or the timeout. Without waiters, the scheduler watches is_done itself."""
        thread, start = self.current, self.now
        while not is_done():
            left = None if timeout is None else timeout - (self.now - start) / 1e9
            if left is not None and left < 1e-9:
                thread.work = 0
                if self.now == start:
                    self.budget -= REPEATED_POLL_COST if self.delay == MAX_DELAY_NS else EMPTY_POLL_COST
                return False
            if waiters is None:
                self.watchers[thread] = is_done
            self.block(left, waiters)
            self.watchers.pop(thread, None)
        return True

    def sleep(self, seconds: float) -> None:
        thread, start = self.current, self.now
        polling = thread.polled_input and thread.read_clock
        thread.polled_input = thread.read_clock = False
        thread.work = 0
        # A loop that polls its input and its deadlines would take a step for every short sleep. It oversleeps while no
        # input arrives. A loop that reads no clock may be counting its sleeps, so those stay exact.
        quiet = min(start - self.last_input, MAX_DELAY_NS) / 1e9
        if polling and 0 < seconds < quiet and not self.input:
            self.wait_for(self.input.__len__, quiet)
            seconds -= (self.now - start) / 1e9
        if seconds > 0:
            self.block(seconds)
        elif self.now == start:
            self.ready.append(thread)
            self.switch()

    def wake_one(self, waiters: list[Thread]) -> None:
        while waiters:
            thread = waiters.pop(0)
            if thread.wait:
                return self.wake(thread)

    def preempt(self) -> None:
        """Counts an operation, and may let another thread run."""
        self.budget -= 1
        self.current.work += 1
        preemption = self.preemption
        if self.delay and not preemption and not AS_KERNEL_2:
            preemption = POLLING_PREEMPTION
        if self.budget <= 0 or self.ready and self.random() < preemption:
            self.give_way()

    def read_clock(self) -> None:
        """Lets a reading take some time, so that no two are equal."""
        self.preempt()
        self.current.read_clock = True
        if not AS_KERNEL_2:
            self.lead += TICK_NS

    def give_way(self) -> None:
        """Lets any ready thread run next, if that is safe now."""
        if self.switching or sys.is_finalizing():
            return
        if imports_in_progress and self.budget > 0:  # another thread could block on the module's lock, which is real
            return
        self.ready.append(self.current)
        self.switch()

    def switch(self, exiting: bool = False) -> None:
        """Runs a ready thread, and returns when it is the caller's turn again."""
        self.switching = True
        this, ready = self.current, self.ready
        self.budget -= 1
        if not ready and self.watchers:
            self.check_watchers()
        if ready and self.budget <= 0:
            self.end_step(min(max(2 * self.delay, MIN_DELAY_NS), MAX_DELAY_NS))
            if this.work < LONGEST_WORK:
                self.budget = max(self.budget, this.work // 4)
        while not ready:
            self.end_step(0)
        thread = self.current = ready.pop(int(self.random() * len(ready)) if len(ready) > 1 else 0)
        if thread is not this:
            if thread.body:
                _thread.start_new_thread(self.run, ())
            else:
                thread.gate.release()
            if exiting:
                return
            this.gate.acquire()
        self.switching = False

    def run(self) -> None:
        body, self.current.body = self.current.body, None
        self.switching = False
        try:
            assert body
            body()
        except SystemExit:
            pass
        except BaseException:
            sys.excepthook(*sys.exc_info())
        del body  # its finalizers must run during this thread's turn
        self.switch(exiting=True)


scheduler = Scheduler()
