"""Trials of Patroni. A lane keeps its cluster, and repairs it after each trial."""
import dataclasses
import random
import time

from machine import Machine, kill
from patroni_servers import EtcdMember, Node, start_etcd
from trials import Case, Client, Deadline, Table

# A system's name has its replication mode and its number of nodes.
CASES = [
    Case("patroni-async-2", "primary", "kill"),
    Case("patroni-async-2", "primary", "freeze"),
    Case("patroni-sync-2", "primary", "kill"),
    Case("patroni-sync-2", "standby", "freeze"),
    Case("patroni-sync-2", "standby", "kill"),
    Case("patroni-sync-3", "standby", "freeze"),
    Case("patroni-sync-3", "standby", "kill"),
    Case("patroni-sync-2", "site", "freeze"),
    Case("patroni-async-2", "site-leader", "freeze"),
    Case("patroni-async-2", "etcd-one", "kill"),
    Case("patroni-sync-2", "etcd-one", "kill"),
    Case("patroni-async-2", "etcd-majority", "kill"),
    Case("patroni-sync-2", "etcd-majority", "kill"),
]

# The roles, as Patroni's REST API names them.
PRIMARY = "leader"
SYNCHRONOUS_STANDBY = "sync_standby"


@dataclasses.dataclass(frozen=True)
class Fault:
    """The servers that fail together."""

    role: str | None = None  # of the node that fails, if one does
    etcd_members: int = 0
    etcd_leader: bool | None = None  # whether the failing member leads etcd; None leaves that to chance


FAULTS = {
    "primary": Fault(PRIMARY),
    "standby": Fault(SYNCHRONOUS_STANDBY),
    # These two differ because an election in etcd restarts the primary's lease.
    "site": Fault(PRIMARY, etcd_members=1, etcd_leader=False),
    "site-leader": Fault(PRIMARY, etcd_members=1, etcd_leader=True),
    "etcd-one": Fault(etcd_members=1),
    "etcd-majority": Fault(etcd_members=2),
}

LOOP_WAIT_SECONDS = 10  # Patroni's default loop_wait
HEALTH_TIMEOUT_SECONDS = 240
HEALTH_POLL_SECONDS = 2
WARM_UP_SECONDS = 3
RECOVERY_ACKS = 15
RECOVERY_TIMEOUT_SECONDS = 120
# This outlasts Patroni's default ttl of 30 s, by when a primary without etcd has stepped down.
ETCD_WATCH_SECONDS = 35
# A killed etcd must release its ports and its lock before it restarts.
RESTART_DELAY_SECONDS = 1
REPAIR_TIMEOUT_SECONDS = 90
# A trial begins only with this much time left, so that the deadline cuts no ordinary outage short.
TRIAL_SECONDS = 75


def random_phase() -> float:
    """Return a wait that ends at a random point of Patroni's loop. The length of an outage depends on that point."""
    return random.uniform(0, LOOP_WAIT_SECONDS)


class Lane:
    def __init__(self, case: Case, machine: Machine, table: Table, deadline: Deadline, shared_etcd: list[EtcdMember]) -> None:
        self.case = case
        self._fault = FAULTS[case.fault]
        self._table = table
        self._deadline = deadline
        # To save CPU time, a lane has its own etcd only if its fault affects etcd.
        self._etcd = start_etcd(machine, str(case)) if self._fault.etcd_members else shared_etcd
        _, mode, size = case.system.split("-")
        self._synchronous = mode == "sync"
        self._nodes = [Node(machine, str(case), f"n{i}", self._synchronous, self._etcd) for i in range(int(size))]
        self._roles: dict[str, Node] = {}  # as of the latest health check
        self._last_writable = self._nodes[0]

    def run(self) -> None:
        stopped = self._nodes
        while self._has_time():
            for node in stopped:
                time.sleep(random_phase())
                node.start()
            self._await_health()
            if self._has_time():
                stopped = self._trial()

    def _has_time(self) -> bool:
        return self._deadline.left() > TRIAL_SECONDS

    def _await_health(self) -> None:
        """Wait until the cluster is healthy, or no time is left for a trial."""
        if not self._deadline.wait(lambda: not self._has_time() or self._check_health(), HEALTH_TIMEOUT_SECONDS, HEALTH_POLL_SECONDS):
            raise TimeoutError(f"the cluster is not healthy after {HEALTH_TIMEOUT_SECONDS} s")

    def _check_health(self) -> bool:
        """Update the roles, and report whether every server does its part."""
        members = self._nodes[0].get("/cluster").get("members", [])
        running = [member for member in members if member.get("state") in ("running", "streaming")]
        by_name = {node.name: node for node in self._nodes}
        self._roles = {member["role"]: by_name[member["name"]] for member in running}
        if len(running) < len(self._nodes) or PRIMARY not in self._roles:
            return False
        if self._synchronous and SYNCHRONOUS_STANDBY not in self._roles:
            return False
        # A dead node stays a member until its lease expires, so only the primary knows which standbys work.
        standbys = self._roles[PRIMARY].get("/patroni").get("replication", [])
        streaming = sum(standby["state"] == "streaming" for standby in standbys)
        if streaming != len(self._nodes) - 1:
            return False
        return all(member.knows_leader() for member in self._etcd)

    def _trial(self) -> list[Node]:
        """Inject the fault, repair etcd and record the outage. Return the nodes that need a restart."""
        self._roles[PRIMARY].create_table()
        with Client(self._write, self._deadline) as client:
            client.warm_up(WARM_UP_SECONDS + random_phase())
            nodes = [self._roles[self._fault.role]] if self._fault.role else []
            members = self._choose_members()
            note = self._describe(members)
            victims = [process for node in nodes for process in node.processes()]
            victims += [member.process for member in members]

            fault_at = self.case.inject(victims)
            if nodes:
                outage = client.watch_recovery(fault_at, RECOVERY_ACKS, RECOVERY_TIMEOUT_SECONDS)
            else:
                outage = client.watch(fault_at, ETCD_WATCH_SECONDS + random_phase())

            kill(victims)  # A frozen server stands for a dead host, so it never resumes.
            time.sleep(RESTART_DELAY_SECONDS)
            repaired_at = time.monotonic()
            for member in members:
                member.start(self._etcd)
            if outage.still_down:
                outage.back_after_repair_s = client.time_to_next_ack(repaired_at, REPAIR_TIMEOUT_SECONDS)
        self._table.record(self.case, outage, client.acks, self._last_writable.stored(), note)
        return nodes

    def _choose_members(self) -> list[EtcdMember]:
        candidates = self._etcd
        if self._fault.etcd_leader is not None:
            candidates = [member for member in self._etcd if member.leads() == self._fault.etcd_leader]
        return random.sample(candidates, self._fault.etcd_members)

    def _describe(self, members: list[EtcdMember]) -> str:
        """Say what depends on the etcd members that are about to fail."""
        facts = []
        if any(member.leads() for member in members):
            facts.append("etcd's leader")
        for node in self._nodes:
            if any(node.uses(member) for member in members):
                role = "primary" if node is self._roles[PRIMARY] else "standby"
                facts.append(f"used by the {role}")
        return "; ".join(facts)

    def _write(self, value: int) -> Node | None:
        others = [node for node in self._nodes if node is not self._last_writable]
        for node in [self._last_writable] + others:
            if node.write(value):
                self._last_writable = node
                return node
        return None


def lanes(machine: Machine, table: Table, deadline: Deadline) -> list[Lane]:
    """Start the etcd clusters, and return one lane for each case."""
    shared_etcd = start_etcd(machine, "shared")
    return [Lane(case, machine, table, deadline, shared_etcd) for case in CASES]
