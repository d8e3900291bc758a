# The swarm adds the faults, and the client samples its own workload. Both last for 12 seconds.
about: Does a released etcd keep its documented guarantees, with any use of its API, any settings and any faults?
programs:
  etcd:
    package: go.etcd.io/etcd/server/v3@v3.7.5
    nodes: 3
    args:
      - --name={node}
      - --listen-peer-urls=http://0.0.0.0:2380
      - --listen-client-urls=http://0.0.0.0:2379
      - --initial-advertise-peer-urls=http://{node}:2380
      - --advertise-client-urls=http://{node}:2379
      - --initial-cluster={join etcd , {node}=http://{node}:2380}
    env: {ETCD_LOG_LEVEL: info, ETCD_VERIFY: all} # etcd then checks its own invariants, and panics
    roles: {leader: became leader at term, follower: became follower at term}
  client:
    package: ./client
    # The client library's retries can apply a write twice, which would look like a bug of the servers.
    # With a slow disk, the members can need minutes to apply a burst of writes.
    args: ["-endpoints={join etcd , {node}:2379}", -whole-api, -duration=12s, -max-backoff=200ms, -retries=false, -recovery=10m]
    client: true
duration: 30m # the run ends sooner, when the client has compared all members
budget: {healed: 12s}
# The settings are environment variables, since etcd ignores those that it does not know, but refuses an unknown flag.
swarm:
  # 3.5 seeds its election timeouts from the wall clock. With equal clocks, every vote would be split.
  clocks.offset: ["uniform(-10ms, 10ms)"]
  disk.file-system: [ext4, ordered]
  cluster:
    cases:
      one: {programs.etcd.nodes: 1}
      one-with-a-slow-disk: {programs.etcd.nodes: 1, disk.latency: "uniform(2ms, 20ms)"}
      three: {}
      three-with-slow-disks: {disk.latency: "uniform(2ms, 20ms)"}
      five: {programs.etcd.nodes: 5}
  # Each count is sampled at its default, at a small value and at the least, so that a short run crosses its threshold.
  programs.etcd.env.ETCD_SNAPSHOT_COUNT: [10000, 20, 1]
  programs.etcd.env.ETCD_SNAPSHOT_CATCHUP_ENTRIES: [5000, 20, 1] # from 3.6
  programs.etcd.env.ETCD_BACKEND_BATCH_LIMIT: [10000, 20, 1]
  programs.etcd.env.ETCD_BACKEND_BATCH_INTERVAL: [100ms, 10ms, 1s]
  compaction: # 3.6 renamed this setting and the next, and refuses both names at once
    cases:
      default: {}
      small-by-the-old-name: {programs.etcd.env.ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT: 20}
      least-by-the-old-name: {programs.etcd.env.ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT: 1}
      small: {programs.etcd.env.ETCD_COMPACTION_BATCH_LIMIT: 20}
      least: {programs.etcd.env.ETCD_COMPACTION_BATCH_LIMIT: 1}
  progress:
    cases:
      default: {}
      old-name: {programs.etcd.env.ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL: 200ms}
      new-name: {programs.etcd.env.ETCD_WATCH_PROGRESS_NOTIFY_INTERVAL: 200ms}
  elections:
    cases:
      default: {}
      fast: {programs.etcd.env.ETCD_HEARTBEAT_INTERVAL: 50, programs.etcd.env.ETCD_ELECTION_TIMEOUT: 300}
