"""The servers' user, ports and processes. This needs Linux."""
import contextlib
import ctypes
import os
import pwd
import signal
import socket
import subprocess
import threading
from collections.abc import Sequence
from pathlib import Path

import psutil

HOST = "127.0.0.1"
UNPRIVILEGED_USER = "nobody"
# These lie below Linux's ephemeral ports, so no outgoing connection takes the port of a server that is down.
PORTS = range(23100, 32768)
EXIT_SECONDS = 3

PR_SET_CHILD_SUBREAPER = 36  # from <sys/prctl.h>
IPC_RMID = 0  # from <sys/ipc.h>
LIBC = ctypes.CDLL(None, use_errno=True)


class Machine:
    """Starts servers, and ends all of them in close. The lanes' threads share one Machine."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self._lock = threading.Lock()
        self._ports = iter(PORTS)
        self._closed = False
        # Patroni detaches Postgres, which must remain our descendant so that close finds it.
        if LIBC.prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0:
            raise OSError(ctypes.get_errno(), "cannot adopt detached servers")

    def free_port(self) -> int:
        """Return a port that no program listens on, and that no earlier call has returned."""
        with self._lock:
            for port in self._ports:
                with socket.socket() as probe, contextlib.suppress(OSError):
                    probe.bind((HOST, port))
                    return port
        raise RuntimeError(f"no free port is left between {PORTS[0]} and {PORTS[-1]}")

    def start(self, name: str, command: list[str]) -> psutil.Process:
        """Start a server, and append its output to NAME.log."""
        with self._lock:
            if self._closed:
                raise RuntimeError("the measurement has ended")
            with open(self.folder / f"{name}.log", "a") as log:
                child = subprocess.Popen(command, cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
            return psutil.Process(child.pid)

    def close(self) -> None:
        """Kill every descendant of this process, and refuse to start more."""
        with self._lock:
            self._closed = True
        while children := psutil.Process().children():
            kill(children)
            psutil.wait_procs(children, EXIT_SECONDS)


def drop_privileges() -> None:
    """Become the unprivileged user, if this process runs as root."""
    if os.geteuid() != 0:
        return
    user = pwd.getpwnam(UNPRIVILEGED_USER)
    os.setgroups([])
    os.setgid(user.pw_gid)
    os.setuid(user.pw_uid)


def isolate_environment(home: Path) -> None:
    """Forget variables such as PGHOSTADDR, ETCD_*, PATRONI_* and http_proxy, which would change addresses or timers."""
    os.environ.clear()
    os.environ["PATH"] = os.defpath
    os.environ["HOME"] = str(home)
    os.environ["TMPDIR"] = str(home)
    os.environ["LANG"] = "C.UTF-8"


def version(program: str | Path) -> str:
    """Return the first line that the program prints for --version."""
    output = subprocess.check_output([program, "--version"], cwd="/", text=True)
    return output.splitlines()[0]


def reap() -> None:
    """Collect the children that have died. Postgres refuses to start while its predecessor is a zombie."""
    with contextlib.suppress(ChildProcessError):
        while os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG):
            pass


def freeze(servers: Sequence[psutil.Process]) -> list[psutil.Process]:
    """Send SIGSTOP to the servers and their descendants, and return all of them."""
    # The parents stop first, so that they start no child after the listing.
    _send(servers, signal.SIGSTOP)
    processes = list(servers)
    for server in servers:
        with contextlib.suppress(psutil.NoSuchProcess):
            processes += server.children(recursive=True)
    _send(processes, signal.SIGSTOP)
    return processes


def kill(servers: Sequence[psutil.Process]) -> None:
    """Send SIGKILL to the servers and their descendants. All are frozen first, so that none reacts to another's death."""
    processes = freeze(servers)
    for process in processes:
        _release_shared_memory(process)
    _send(processes, signal.SIGKILL)


def _send(processes: Sequence[psutil.Process], number: signal.Signals) -> None:
    for process in processes:
        with contextlib.suppress(psutil.NoSuchProcess):
            process.send_signal(number)


def _release_shared_memory(process: psutil.Process) -> None:
    """Have the kernel free the shared memory of a Postgres process when it dies. A killed Postgres cannot do that itself."""
    if not process.is_running():
        return  # Another process may have its id by now.
    try:
        mappings = Path(f"/proc/{process.pid}/maps").read_text()
    except OSError:
        return  # The process has just exited.
    for line in mappings.splitlines():
        if " /SYSV" in line:
            segment = int(line.split()[4])  # The inode column has the segment's id.
            LIBC.shmctl(segment, IPC_RMID, None)
        elif " /dev/shm/PostgreSQL." in line:
            file = Path(line.split()[5])
            file.unlink(missing_ok=True)
