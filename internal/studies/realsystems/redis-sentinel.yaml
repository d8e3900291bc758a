# There is no lease, so a primary that is cut off goes on taking writes, which are then lost. The writes that
# a crash loses follow from params.lag, so set that to the lag that you measure.
#
# Sources: src/sentinel.c and sentinel.conf in https://github.com/redis/redis
#
# Left out: a split vote, which is retried after 6 minutes, min-replicas-to-write and WAIT. Real sentinels elect a
# leader only for a failover. Their quorum is taken to be a majority. They pass over a replica whose link had
# been down for over ten timeouts when the primary failed.
about: Redis with one replica, three sentinels and the default timers
caveat: This is a model of how Redis replicates. Its failover after crashes was compared with real servers.
protocol: primary-backup
nodes: 2 replicas
network: lan
params:
  replication: async
  promote-stale: true # sentinelSelectSlave takes the best replica that responds
  reads: local
  ping: 1s # SENTINEL_PING_PERIOD
  timeout: 31s # down-after-milliseconds plus one ping, since Sentinel counts from the first unanswered ping
  witnesses: 3 # the sentinels
  witness-timeout: 1s # Sentinel has no such setting; this is the period at which sentinels ping each other
clients: 3
decides:
  kinds: [survival, outage-time, damage, latency]
  margin: 3s # the mean of real failovers was up to 1.7 s longer
not-modeled:
  - faults: [crash]
    if: {early-restart: true}
    why: A primary that restarts before the failover loses the writes since its last snapshot, but the model keeps them.
  - faults: [disk-slow, disk-full]
    if: {hits: leader}
    why: By default, Redis does not wait for its disk, but the model syncs every write.
  - faults: [crash, pause, partition, mute, deafen]
    if: {hits: leader}
    failover-adds: 3s
    why: Sentinels need time to elect a leader and promote a replica.
  - faults: [crash, pause]
    if: {at-once: 2}
    failover-adds: 6m
    why: If Sentinel finds no replica to promote, it tries again only after twice failover-timeout.
  - faults: [disk-lost, disk-old, lose-writes, tear-writes, rot]
    why: Redis restarts from its last snapshot, but the model has a log.
aliases:
  down-after-milliseconds: {param: timeout, unit: 1ms, as: "min(2 * $, $ + 1s)", follows: {ping: "min(1s, 0.5 * $)"}}
  min-replicas-to-write: {hint: "there is no equivalent, so a primary that is cut off goes on taking writes"}
  min-replicas-max-lag: {hint: "there is no equivalent, so a primary that is cut off goes on taking writes"}
  quorum: {hint: "the quorum is always a majority of the sentinels; params.witnesses sets their number"}
  failover-timeout: {hint: "there is no equivalent; params.witness-timeout, after which the sentinels vote again, comes nearest"}
  appendfsync: {hint: "there is no equivalent, since the model syncs every write, as with always; disk.latency sets how long that takes"}
  sentinels: {role: witnesses}
  sentinel: {role: views}
  master: {role: primary}
  replica: {role: backup}
  slave: {role: backup}
