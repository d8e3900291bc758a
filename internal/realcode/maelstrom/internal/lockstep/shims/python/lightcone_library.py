"""Patches the standard library's clocks, random numbers and input. A heavy module is patched only when it is imported."""
from __future__ import annotations

import _random
import builtins
import gc
import io
import os
import select
import sys
import time

import lightcone_stdin as stdin
import lightcone_threads
from lightcone_scheduler import AS_KERNEL_2, SEED, scheduler

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

UPTIME_NS = 1000 * 10**9  # programs assume that a monotonic time of 0 is long ago
PARENT_PID = 1
entropy = _random.Random(SEED + (1 << 64))


def replace(module: object, **functions: Callable[..., Any]) -> None:
    """Replaces built-in functions. Like them, the replacements do not become methods when a class stores them."""
    for name, function in functions.items():
        if hasattr(module, name):
            setattr(module, name, getattr(function, "__call__"))


def time_ns() -> int:
    scheduler.read_clock()
    return scheduler.wall + scheduler.lead


def monotonic_ns() -> int:
    scheduler.read_clock()
    return UPTIME_NS + scheduler.now + scheduler.lead


def sleep(seconds: float) -> None:
    if seconds < 0:
        raise ValueError("sleep length must be non-negative")
    scheduler.sleep(seconds)


def urandom(size: int) -> bytes:
    return entropy.getrandbits(8 * size).to_bytes(size, "little")


def patch_print() -> None:
    """The built-in print writes its text and the end of the line separately, and another thread may write in between."""
    real_print = builtins.print

    def print_in_two_writes(*values: object, **options: Any) -> None:
        if not scheduler.ready or options.get("file") not in (None, sys.stdout):
            return real_print(*values, **options)
        real_print(*values, sep=options.pop("sep", None), end="")
        scheduler.give_way()
        real_print(**options)

    replace(builtins, print=print_in_two_writes)


def patch_time() -> None:
    def clock_ns(clock: int) -> int:
        return time_ns() if clock == time.CLOCK_REALTIME else monotonic_ns()

    def or_now(convert: Callable[[float], object]) -> Callable[..., object]:
        return lambda seconds=None: convert(time.time() if seconds is None else seconds)

    strftime, asctime = time.strftime, time.asctime
    for name in "monotonic", "perf_counter", "process_time", "thread_time":
        replace(time, **{name: lambda: monotonic_ns() / 1e9, name + "_ns": monotonic_ns})
    replace(
        time, time=lambda: time_ns() / 1e9, time_ns=time_ns, sleep=sleep,
        clock_gettime=lambda clock: clock_ns(clock) / 1e9, clock_gettime_ns=clock_ns,
        gmtime=or_now(time.gmtime), localtime=or_now(time.localtime), ctime=or_now(time.ctime),
        strftime=lambda layout, t=None: strftime(layout, t or time.localtime()), asctime=lambda t=None: asctime(t or time.localtime()),
    )


def patch_datetime(module: Any) -> None:
    def today(cls: Any) -> Any:
        return cls.fromtimestamp(time_ns() / 1e9)

    def now(cls: Any, tz: object = None) -> Any:
        return cls.fromtimestamp(time_ns() / 1e9, tz)

    def utcnow(cls: Any) -> Any:
        return now(cls, module.timezone.utc).replace(tzinfo=None)

    # The classes are immutable, and a subclass would not be the type that C extensions expect, so edit their dictionaries.
    gc.get_referents(vars(module.date))[0].update(today=classmethod(today))
    gc.get_referents(vars(module.datetime))[0].update(now=classmethod(now), utcnow=classmethod(utcnow))
    getattr(sys, "_clear_internal_caches", sys._clear_type_cache)()


def patch_subprocess(module: Any) -> None:
    # A child process runs in real time, so the whole node waits for its output.
    module._PopenSelector = type("Selector", (module.selectors.SelectSelector,), {"_select": stdin.real_select})


def patch_random(module: Any) -> None:
    real_seed = module.Random.seed

    def seed(self: object, a: object = None, version: int = 2) -> None:
        real_seed(self, entropy.getrandbits(128) if a is None else a, version)

    module.Random.seed, module._urandom = seed, os.urandom
    module.seed = module._inst.seed
    module.seed()


def patch_uuid(module: Any) -> None:
    module._generate_time_safe = None
    module._node = 0x020000000001  # under Maelstrom too, all nodes have one MAC address


def stable_hash(self: object) -> int:
    """Replaces the hash of an address, which would make the order of a set differ between runs."""
    try:
        value: int = getattr(self, "_lightcone_hash")
    except AttributeError:
        value = entropy.getrandbits(60)
        object.__setattr__(self, "_lightcone_hash", value)
    return value


def patch_asyncio(module: Any) -> None:
    def with_stable_hash(base: Any) -> type:
        class Alias(type):
            def __instancecheck__(cls, value: object) -> bool:
                return isinstance(value, base) if cls is alias else type.__instancecheck__(cls, value)

        alias = Alias(base.__name__, (base,), {"__hash__": stable_hash, "__module__": base.__module__})
        return alias

    def scheduled_in_order(function: Callable[..., object]) -> Callable[..., object]:
        """The function would start coroutines in the order of a set."""
        def call(fs: Any, **options: Any) -> object:
            if hasattr(fs, "__iter__") and not module.isfuture(fs):
                fs = [module.ensure_future(f, loop=options.get("loop")) for f in dict.fromkeys(fs)]
            return function(fs, **options)
        return call

    module.Future = module.futures.Future = with_stable_hash(module.Future)
    module.Task = module.tasks.Task = with_stable_hash(module.Task)
    module.tasks._GatheringFuture.__hash__ = stable_hash
    module.as_completed = scheduled_in_order(module.as_completed)
    if sys.version_info < (3, 11):  # later versions refuse coroutines
        wait = scheduled_in_order(module.wait)

        async def wait_in_order(fs: Any, **options: Any) -> object:
            waiting: Any = wait(fs, **options)
            return await waiting

        module.wait = wait_in_order


def patch_futures(module: Any) -> None:
    def lock_in_order(self: Any, futures: Any) -> None:
        self.futures = sorted(futures, key=hash)

    module.Future.__hash__ = stable_hash
    module._AcquireFutures.__init__ = lock_in_order


PATCHES: dict[str, Callable[[Any], None]] = {
    "asyncio": patch_asyncio,
    "concurrent.futures._base": patch_futures,
    "datetime": patch_datetime,
    "random": patch_random,
    "selectors": lambda module: setattr(module, "DefaultSelector", module.SelectSelector),  # the others round timeouts
    "signal": lambda module: replace(module, pause=scheduler.block),
    "subprocess": patch_subprocess,
    "threading": lambda module: setattr(module.Thread, "__hash__", stable_hash),
    "uuid": patch_uuid,
}


class Patcher:
    """An import hook that patches a module of the standard library after it has run."""

    def find_spec(self, name: str, path: Any = None, target: Any = None) -> Any:
        if name not in PATCHES:
            return None
        spec = sys.modules["_frozen_importlib_external"].PathFinder.find_spec(name, path)
        if spec is None or not spec.origin or not spec.origin.startswith(os.path.dirname(os.__file__)):
            return None
        execute = spec.loader.exec_module

        def execute_and_patch(module: object) -> None:
            execute(module)
            PATCHES[name](module)

        spec.loader.exec_module = execute_and_patch
        return spec


def patch_pid() -> None:
    """Takes the process ID from the seed. That number may belong to another process, which must not get the node's signals."""
    pid, real_pid = 1000 + entropy.getrandbits(21), os.getpid()

    def to_real(send: Callable[[int, int], None]) -> Callable[[int, int], None]:
        def call(target: int, signal: int) -> None:
            if target == PARENT_PID:
                raise PermissionError("a node in lockstep cannot signal its parent")
            send({pid: real_pid, -pid: -real_pid}.get(target, target), signal)
        return call

    replace(os, getpid=lambda: pid, getppid=lambda: PARENT_PID, kill=to_real(os.kill), killpg=to_real(os.killpg))


def install() -> None:
    patch_pid()
    patch_time()
    if not AS_KERNEL_2:
        patch_print()
    replace(os, urandom=urandom, getrandom=lambda size, flags=0: urandom(size),
            cpu_count=lambda: 8, process_cpu_count=lambda: 8,  # they size thread pools
            read=stdin.read, set_blocking=stdin.set_blocking)
    replace(select, select=stdin.select_files, poll=stdin.Poll, epoll=stdin.Epoll)
    replace(io, open=stdin.open_file)
    replace(builtins, open=stdin.open_file)
    text = stdin.open_file(0, encoding=sys.stdin.encoding, errors=sys.stdin.errors, newline="\n")
    vars(sys).update(stdin=text, __stdin__=text)
    lightcone_threads.install()
    for name, patch in PATCHES.items():
        if name in sys.modules:
            patch(sys.modules[name])
    sys.meta_path.insert(0, Patcher())
