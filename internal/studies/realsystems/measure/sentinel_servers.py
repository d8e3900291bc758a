"""A Redis primary, one replica and three sentinels, with their default timers."""
# mypy demands stubs for redis despite --ignore-missing-imports, but not on every machine, so "type: ignore" would not do.
# mypy: disable-error-code=import
import collections
import random
import time
from typing import Any

import psutil
import redis

from machine import HOST, Machine, kill, version
from trials import Deadline

SERVICE = "m"  # the sentinels' name for the primary
SENTINELS = 3
QUORUM = 2
PING_SECONDS = 1  # Sentinel's period
REQUEST_TIMEOUT_SECONDS = 0.3
START_TIMEOUT_SECONDS = 60


def versions() -> str:
    """Return the version without the details of the build."""
    return version("redis-server").partition(" sha=")[0]


class Server:
    process: psutil.Process  # set by start

    def __init__(self, machine: Machine, name: str, setting: str = "", is_sentinel: bool = False) -> None:
        self.port = machine.free_port()
        self._machine = machine
        self._name = name
        self._connection = redis.Redis(HOST, self.port, socket_timeout=REQUEST_TIMEOUT_SECONDS)
        folder = machine.folder / name
        folder.mkdir()
        # A sentinel keeps its state in this file, so a restart must not write the file again.
        config = folder / "redis.conf"
        config.write_text(f'bind {HOST}\nport {self.port}\ndir "{folder}"\n{setting}\n')
        self._command = ["redis-server", str(config)]
        if is_sentinel:
            self._command.append("--sentinel")

    def start(self) -> None:
        self.process = self._machine.start(self._name, self._command)

    def close(self) -> None:
        self._connection.connection_pool.disconnect()
        kill([self.process])

    def request(self, *command: str | int) -> Any:
        """Return the parsed response, or None after an error or a timeout."""
        try:
            return self._connection.execute_command(*command)
        except redis.RedisError:
            return None

    def stored(self) -> set[int] | None:
        """Return the written values, or None if the server is down."""
        values = self.request("SMEMBERS", "writes")
        if values is None:
            return None
        return {int(value) for value in values}


class Cluster:
    def __init__(self, machine: Machine, name: str) -> None:
        self.primary = Server(machine, f"{name}.primary")
        self._replica = Server(machine, f"{name}.replica", f"replicaof {HOST} {self.primary.port}")
        monitor = f"sentinel monitor {SERVICE} {HOST} {self.primary.port} {QUORUM}"
        self.sentinels = [Server(machine, f"{name}.sentinel{i}", monitor, is_sentinel=True) for i in range(SENTINELS)]
        # Only the client's thread uses these two.
        self._discovery_order = collections.deque(self.sentinels)
        self._target: Server | None = None

    def start(self, deadline: Deadline) -> None:
        """Start all servers, and wait until a failover is possible."""
        self.primary.start()
        self._replica.start()
        if not deadline.wait(self._replicates, START_TIMEOUT_SECONDS):
            raise TimeoutError("the replica has not connected to the primary")
        for sentinel in self.sentinels:
            # Sentinels on separate hosts do not ping in step.
            time.sleep(random.uniform(0, PING_SECONDS))
            sentinel.start()
        if not deadline.wait(lambda: all(map(_knows_cluster, self.sentinels)), START_TIMEOUT_SECONDS):
            raise TimeoutError("the sentinels have not found each other and the replica")

    def close(self) -> None:
        for server in [self.primary, self._replica] + self.sentinels:
            server.close()

    def write(self, value: int) -> Server | None:
        """Write as Sentinel's clients do: stay with one server, and query a sentinel after a failure."""
        if self._target is None:
            self._target = self._discover_primary()
        if self._target is not None and not self._target.request("SADD", "writes", value):
            self._target = None
        return self._target

    def epoch(self) -> int:
        """Return the epoch of the latest failover, or 0. An epoch above 1 shows that an election had to be repeated."""
        views = [sentinel.request("SENTINEL MASTER", SERVICE) for sentinel in self.sentinels]
        return max((int(view["config-epoch"]) for view in views if view), default=0)

    def _discover_primary(self) -> Server | None:
        address = self._discovery_order[0].request("SENTINEL GET-MASTER-ADDR-BY-NAME", SERVICE)
        if address is None:
            self._discovery_order.rotate(-1)
            return None
        _, port = address
        return self.primary if port == self.primary.port else self._replica

    def _replicates(self) -> bool:
        info = self._replica.request("INFO", "replication")
        return info is not None and info["master_link_status"] == "up"


def _knows_cluster(sentinel: Server) -> bool:
    view = sentinel.request("SENTINEL MASTER", SERVICE)
    if view is None or view["num-other-sentinels"] != SENTINELS - 1:
        return False
    replicas = sentinel.request("SENTINEL SLAVES", SERVICE) or []
    return any(replica["master-link-status"] == "ok" for replica in replicas)
