# If you lower the timeout, lower loop_wait and retry_timeout too, since a failover also waits for their sum.
# The writes that a crash loses follow from params.lag, so set that to the lag that you measure.
#
# Sources: patroni/config.py, patroni/ha.py, patroni/postgresql/sync.py and docs/ha_multi_dc.rst in
# https://github.com/patroni/patroni (3.0.2). The limits on ttl are those of 3.2 and later.
#
# A crash here is a host that goes silent. If only the processes of a synchronous standby are killed, its
# peers see its connections close, and Patroni replaces it within 10 s.
#
# Left out: the time to promote, failsafe_mode, and a crash of PostgreSQL alone, which Patroni first tries to
# restart. Witnesses are machines of their own. Patroni does not promote a server that lags by more than
# maximum_lag_on_failover (1 MB); for a load that writes as much, set params.promote-stale=false.
about: PostgreSQL under Patroni, with one standby, three members of etcd and the default timers
caveat: This is a model of how Patroni replicates. Its crash failovers were compared with real servers.
protocol: primary-backup
nodes: 2 replicas
network: lan
params:
  replication: async # synchronous_mode: false
  standbys: 1 # synchronous_node_count
  promote-stale: true # without synchronous_mode, any member within maximum_lag_on_failover may take over
  reads: local
  ping: 10s # loop_wait
  timeout: 30s # ttl
  retry_timeout: 10 # after loop_wait + retry_timeout, which is params.lease, a primary without etcd begins to demote itself
  witnesses: 3 # the members of etcd
  witness-timeout: 1s # etcd's --election-timeout
clients: 3
decides:
  kinds: [survival, outage-time, damage, latency]
  margin: 4s # real failovers took up to 4 s longer
  syncs-writes: true # synchronous_commit
not-modeled:
  - faults: [disk-full]
    if: {hits: follower, settings: [replication=sync, replication=semi-sync]}
    why: Patroni keeps a synchronous standby whose disk hangs unless maximum_lag_on_syncnode is set, but the model drops it.
  - faults: [crash, pause]
    if: {at-once: 2}
    failover-adds: 30s
    why: A server that returns must start PostgreSQL, and is promoted only after up to three rounds of loop_wait.
  - faults: [disk-lost, disk-old, lose-writes, tear-writes, rot]
    why: How PostgreSQL detects damaged data, and how Patroni rebuilds a server, is left out.
aliases:
  ttl:
    param: timeout
    unit: 1s
    limits:
      timeout >= 20s: Patroni raises a ttl below 20 s to that value
      timeout >= 2 * lease - ping: Patroni shortens its timers unless loop_wait + 2 * retry_timeout is at most ttl
  loop_wait: {param: ping, unit: 1s, follows: {lease: $ + lease - ping}}
  synchronous_node_count: {param: standbys}
  retry_timeout: {param: lease, unit: 1s, as: $ + ping}
  synchronous_mode:
    means: {"on": params.replication=sync, "true": params.replication=sync, "off": params.replication=async, "false": params.replication=async}
    hint: "for on, set params.replication=sync; quorum has no equivalent, and params.replication=semi-sync with params.standbys=0 comes nearest"
  synchronous_mode_strict:
    means: {"on": params.strict=true, "true": params.strict=true, "off": params.strict=false, "false": params.strict=false}
    hint: "for true, set params.replication=sync and params.strict=true"
  maximum_lag_on_failover: {hint: "there is no equivalent, since the model counts no bytes; params.lag sets how long the standby lags"}
  failsafe_mode: {hint: "there is no equivalent for true; params.lease=0s comes nearest, but also keeps an isolated primary serving"}
  etcd: {role: witnesses}
  dcs: {role: witnesses}
  etcd-leader: {role: views}
  master: {role: primary}
  standby: {role: backup}
  replica: {role: backup}
