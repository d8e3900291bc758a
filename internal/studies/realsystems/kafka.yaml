# The producer has acks=all, and min.insync.replicas is 1.
#
# Sources: KRaftConfigs.java, QuorumConfig.java, ReplicationConfigs.java and ServerLogConfigs.java in
# https://github.com/apache/kafka
#
# Left out: other partitions, unclean elections, controlled shutdown, fetching from followers, and the return to
# the preferred leader.
about: One partition of Kafka, with three replicas, three KRaft controllers and the default timers
caveat: This is a model of how Kafka replicates. It has not been compared with real servers.
protocol: primary-backup
nodes: 3 replicas
network: lan
params:
  replication: sync # acks=all waits for every in-sync replica
  reads: local
  ping: 2s # broker.heartbeat.interval.ms
  timeout: 9s # broker.session.timeout.ms
  witnesses: 3 # the controllers
  witness-timeout: 2s # controller.quorum.fetch.timeout.ms
clients: 3
decides:
  kinds: [survival, outage-time, damage, latency]
  margin: 4s # the largest that was measured for any system
not-modeled:
  - faults: [disk-slow, disk-full]
    why: Kafka acknowledges a write without syncing its disks, but the model syncs every write.
  - faults: [partition]
    if: {partial: true, hits: leader}
    why: Kafka drops a follower that cannot reach its leader after replica.lag.time.max.ms (30 s) or more, but the model does so after its timeout.
  - faults: [deafen]
    if: {hits: leader}
    why: A leader that never learns that it was replaced keeps Kafka's clients waiting until they refresh their metadata, but the model's clients soon move on.
  - faults: [disk-lost, disk-old, lose-writes, tear-writes, rot]
    why: How a broker recovers a damaged log is left out.
aliases:
  broker.session.timeout.ms: {param: timeout, unit: 1ms}
  broker.heartbeat.interval.ms: {param: ping, unit: 1ms}
  controller.quorum.fetch.timeout.ms: {param: witness-timeout, unit: 1ms}
  acks:
    means: {"1": params.replication=async, all: params.replication=sync, "-1": params.replication=sync}
    hint: "for acks=1, set params.replication=async in its place, without params.strict; acks=all is the default; acks=0 has no equivalent, and acks=1 comes nearest"
  min.insync.replicas:
    means: {"1": params.strict=false, "2": params.strict=true}
    hint: "for 2, set params.strict=true; for more, also set params.acks to min.insync.replicas minus one"
  replication.factor: {means: {any: nodes=$ replicas}, hint: "give the number of replicas under nodes"}
  replica.lag.time.max.ms: {hint: "there is no equivalent; broker.session.timeout.ms comes nearest, since the model also drops a follower after that time"}
  unclean.leader.election.enable: {hint: "false is the default; for true, params.promote-stale=true comes nearest"}
  controllers: {role: witnesses}
  controller: {role: views}
  follower: {role: backup}
