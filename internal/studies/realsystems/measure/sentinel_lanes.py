"""Trials of Redis Sentinel. Each trial has a new cluster, since sentinels hold back for minutes after an election."""
import itertools
import random
import time
from collections.abc import Iterator

from machine import Machine
from sentinel_servers import QUORUM, Cluster, Server
from trials import Case, Client, Deadline, Outage, Table

PRIMARY_KILLED = Case("sentinel", "primary", "kill")
PRIMARY_FROZEN = Case("sentinel", "primary", "freeze")
SITE = Case("sentinel", "site", "freeze")  # the primary and one sentinel
ONE_SENTINEL = Case("sentinel", "sentinel-one", "kill")
MAJORITY = Case("sentinel", "majority", "kill")
MAJORITY_THEN_PRIMARY = Case("sentinel", "majority+primary", "kill")  # continues each trial of MAJORITY

CASES = [PRIMARY_KILLED, PRIMARY_FROZEN, SITE, ONE_SENTINEL, MAJORITY, MAJORITY_THEN_PRIMARY]
# MAJORITY has two lanes, since its trials take three times as long.
LANES = [PRIMARY_KILLED, PRIMARY_FROZEN, SITE, ONE_SENTINEL, MAJORITY, MAJORITY]

WARM_UP_SECONDS = 2
# The fault comes at a random point of Sentinel's longest period, which is that of INFO.
INFO_SECONDS = 10
RECOVERY_ACKS = 10
# After a split vote, the sentinels wait twice their default failover-timeout of 180 s.
RECOVERY_TIMEOUT_SECONDS = 420
# These outlast the default down-after-milliseconds of 30 s, once and twice.
SENTINEL_WATCH_SECONDS = 36
NO_QUORUM_WATCH_SECONDS = 65
REPAIR_TIMEOUT_SECONDS = 60
# A trial begins only with this much time left, so that the deadline cuts no ordinary outage short.
TRIAL_SECONDS = 75
MAJORITY_TRIAL_SECONDS = 175


class Trial:
    def __init__(self, number: int, machine: Machine, table: Table, deadline: Deadline) -> None:
        self._number = number
        self._table = table
        self._deadline = deadline
        self._cluster = Cluster(machine, f"sentinel.trial{number}")
        self._client: Client[Server] = Client(self._cluster.write, deadline)

    def run(self, case: Case) -> None:
        self._cluster.start(self._deadline)
        with self._client:
            self._client.warm_up(WARM_UP_SECONDS + random.uniform(0, INFO_SECONDS))
            if case == MAJORITY:
                lost = self._lose_sentinels(case, QUORUM)
                self._lose_primary_without_quorum(to_repair=lost[0])
            elif case == ONE_SENTINEL:
                self._lose_sentinels(case, 1)
            else:
                self._lose_primary(case)
        self._cluster.close()

    def _lose_primary(self, case: Case) -> None:
        victims = [self._cluster.primary.process]
        if case == SITE:
            victims.append(random.choice(self._cluster.sentinels).process)
        fault_at = case.inject(victims)
        outage = self._client.watch_recovery(fault_at, RECOVERY_ACKS, RECOVERY_TIMEOUT_SECONDS)
        self._record(case, outage)

    def _lose_sentinels(self, case: Case, count: int) -> list[Server]:
        lost = random.sample(self._cluster.sentinels, count)
        fault_at = case.inject([sentinel.process for sentinel in lost])
        outage = self._client.watch(fault_at, SENTINEL_WATCH_SECONDS)
        self._record(case, outage)
        return lost

    def _lose_primary_without_quorum(self, to_repair: Server) -> None:
        fault_at = MAJORITY_THEN_PRIMARY.inject([self._cluster.primary.process])
        outage = self._client.watch_recovery(fault_at, RECOVERY_ACKS, NO_QUORUM_WATCH_SECONDS)
        repaired_at = time.monotonic()
        to_repair.start()
        outage.back_after_repair_s = self._client.time_to_next_ack(repaired_at, REPAIR_TIMEOUT_SECONDS)
        self._record(MAJORITY_THEN_PRIMARY, outage)

    def _record(self, case: Case, outage: Outage) -> None:
        # The client still writes. Without a copy, a value acknowledged after the read would count as lost.
        acks = list(self._client.acks)
        stored = acks[-1].server.stored()
        note = f"trial {self._number}; epoch {self._cluster.epoch()}"
        self._table.record(case, outage, acks, stored, note)


class Lane:
    def __init__(self, case: Case, machine: Machine, table: Table, deadline: Deadline, trial_numbers: Iterator[int]) -> None:
        self.case = case
        self._machine = machine
        self._table = table
        self._deadline = deadline
        self._trial_numbers = trial_numbers

    def run(self) -> None:
        needed = MAJORITY_TRIAL_SECONDS if self.case == MAJORITY else TRIAL_SECONDS
        while self._deadline.left() > needed:
            trial = Trial(next(self._trial_numbers), self._machine, self._table, self._deadline)
            trial.run(self.case)


def lanes(machine: Machine, table: Table, deadline: Deadline) -> list[Lane]:
    trial_numbers = itertools.count()
    return [Lane(case, machine, table, deadline, trial_numbers) for case in LANES]
