"""The servers of a Patroni cluster, with their default timers."""
import contextlib
import http.client
import json
import select
import time
import urllib.request
from pathlib import Path
from typing import Any

import psutil
import psycopg2
import psycopg2.errors
import psycopg2.extensions

from machine import HOST, Machine, version

# Debian keeps initdb and postgres off the PATH, in a folder for each major version.
POSTGRES_VERSIONS = Path("/usr/lib/postgresql")
SUPERUSER = "postgres"
ETCD_MEMBERS = 3

HTTP_TIMEOUT_SECONDS = 2
CONNECT_TIMEOUT_SECONDS = 5
WRITE_TIMEOUT_SECONDS = 0.5
# The client waits only briefly for a node that still owes a response, so that a frozen node does not hide a new primary.
BUSY_TIMEOUT_SECONDS = 0.02


def postgres_folder() -> Path:
    """Return the folder with the programs of the newest Postgres."""
    folders = [initdb.parent for initdb in POSTGRES_VERSIONS.glob("*/bin/initdb")]
    if not folders:
        raise FileNotFoundError(f"no initdb in {POSTGRES_VERSIONS}")
    return max(folders, key=lambda folder: float(folder.parent.name))


def versions() -> str:
    return "; ".join([version("patroni"), version(postgres_folder() / "postgres"), version("etcd")])


def request(url: str, body: bytes | None = None) -> dict[str, Any]:
    """Return a server's JSON response, or an empty one if the server is not ready."""
    try:
        with urllib.request.urlopen(url, body, HTTP_TIMEOUT_SECONDS) as response:
            return dict(json.load(response))
    except (OSError, ValueError, http.client.HTTPException):
        return {}


class EtcdMember:
    process: psutil.Process  # set by start

    def __init__(self, machine: Machine, name: str) -> None:
        self.name = name
        self.port = machine.free_port()
        self.peer_url = f"http://{HOST}:{machine.free_port()}"
        self._client_url = f"http://{HOST}:{self.port}"
        self._machine = machine

    def start(self, cluster: list["EtcdMember"]) -> None:
        self.process = self._machine.start(self.name, [
            "etcd",
            "--name", self.name,
            "--data-dir", str(self._machine.folder / self.name),
            "--initial-cluster", ",".join(f"{member.name}={member.peer_url}" for member in cluster),
            "--listen-client-urls", self._client_url,
            "--advertise-client-urls", self._client_url,
            "--listen-peer-urls", self.peer_url,
            "--initial-advertise-peer-urls", self.peer_url,
        ])

    def knows_leader(self) -> bool:
        return "leader" in self._status()

    def leads(self) -> bool:
        status = self._status()
        return "leader" in status and status["leader"] == status["header"]["member_id"]

    def _status(self) -> dict[str, Any]:
        return request(f"{self._client_url}/v3/maintenance/status", b"{}")


def start_etcd(machine: Machine, name: str) -> list[EtcdMember]:
    cluster = [EtcdMember(machine, f"{name}.etcd{i}") for i in range(ETCD_MEMBERS)]
    for member in cluster:
        member.start(cluster)
    return cluster


class Node:
    """A Patroni and its Postgres. The scope is Patroni's name for the cluster."""

    _patroni: psutil.Process  # set by start

    def __init__(self, machine: Machine, scope: str, name: str, synchronous: bool, etcd: list[EtcdMember]) -> None:
        self.name = name
        self._machine = machine
        self._port = machine.free_port()
        self._api_address = f"{HOST}:{machine.free_port()}"
        self._data = machine.folder / f"{scope}.{name}"
        self._config = Path(f"{self._data}.yml")
        self._config.write_text(json.dumps(self._settings(scope, synchronous, etcd)))
        self._connection: Any = None  # the writing client's
        self._cursor: Any = None  # psycopg2 needs the cursor to live until the response comes

    def start(self) -> None:
        self._patroni = self._machine.start(self._data.name, ["patroni", str(self._config)])

    def processes(self) -> list[psutil.Process]:
        """Return Patroni and the postmaster, which is not Patroni's child."""
        lines = (self._data / "postmaster.pid").read_text().splitlines()
        return [self._patroni, psutil.Process(int(lines[0]))]

    def uses(self, member: EtcdMember) -> bool:
        peers = [c.raddr for c in self._patroni.connections() if c.status == psutil.CONN_ESTABLISHED]
        return (HOST, member.port) in peers

    def get(self, path: str) -> dict[str, Any]:
        """Query Patroni's REST API."""
        return request(f"http://{self._api_address}{path}")

    def create_table(self) -> None:
        self._query("create table if not exists writes (n bigint)")

    def stored(self) -> set[int] | None:
        """Return the written values, or None if Postgres is down."""
        try:
            return {row[0] for row in self._query("select n from writes")}
        except psycopg2.OperationalError:
            return None

    def write(self, value: int) -> bool:
        """Report whether the node acknowledges the value in time. A late response is no acknowledgment."""
        try:
            if self._connection is None:
                # A blocking call to a frozen server would never return.
                self._connection = self._connect(async_=True)
            if not self._responds_within(BUSY_TIMEOUT_SECONDS):
                return False
            self._cursor = self._connection.cursor()
            self._cursor.execute("insert into writes values (%s)", [value])
            return self._responds_within(WRITE_TIMEOUT_SECONDS)
        except psycopg2.errors.ReadOnlySqlTransaction:
            return False  # The connection to a standby survives its promotion.
        except psycopg2.Error:
            self._connection = None
            return False

    def _responds_within(self, seconds: float) -> bool:
        end = time.monotonic() + seconds
        while (state := self._connection.poll()) != psycopg2.extensions.POLL_OK:
            left = max(0, end - time.monotonic())
            if state == psycopg2.extensions.POLL_READ:
                ready = select.select([self._connection], [], [], left)
            else:
                ready = select.select([], [self._connection], [], left)
            if not any(ready):
                return False
        return True

    def _query(self, sql: str) -> list[tuple[Any, ...]]:
        with contextlib.closing(self._connect(connect_timeout=CONNECT_TIMEOUT_SECONDS)) as connection:
            connection.autocommit = True
            cursor = connection.cursor()
            cursor.execute(sql)
            return list(cursor) if cursor.description else []

    def _connect(self, **options: Any) -> Any:
        return psycopg2.connect(host=HOST, port=self._port, user=SUPERUSER, sslmode="disable", gssencmode="disable", **options)

    def _settings(self, scope: str, synchronous: bool, etcd: list[EtcdMember]) -> dict[str, object]:
        """Set no timer. The small sizes and the unsynced copies only make it cheap to start dozens of nodes."""
        address = f"{HOST}:{self._port}"
        return {
            "scope": scope,
            "name": self.name,
            "restapi": {"listen": self._api_address, "connect_address": self._api_address},
            "watchdog": {"mode": "off"},  # A watchdog would reset the machine when Patroni is frozen.
            "etcd3": {"hosts": [f"{HOST}:{member.port}" for member in etcd]},
            "bootstrap": {
                "dcs": {
                    "synchronous_mode": synchronous,
                    "postgresql": {"use_pg_rewind": True},  # A former primary must rejoin for the next trial.
                },
                "initdb": ["no-sync", {"wal-segsize": "1"}, {"auth": "trust"}],
            },
            "postgresql": {
                "listen": address,
                "connect_address": address,
                "data_dir": str(self._data),
                "bin_dir": str(postgres_folder()),
                "pgpass": f"{self._data}.pass",
                "basebackup": ["no-sync", {"checkpoint": "fast"}],
                "authentication": {
                    "superuser": {"username": SUPERUSER},
                    "replication": {"username": "replicator"},
                },
                "parameters": {
                    "shared_buffers": "16MB",
                    "unix_socket_directories": "",
                    "dynamic_shared_memory_type": "mmap",  # The segments are then removed with the data folder.
                },
            },
        }
