about: Does a released NATS JetStream cluster keep its documented guarantees, with any mix of operations and faults?
programs:
  nats:
    package: github.com/nats-io/nats-server/v2@v2.15.3 # the newest that builds with Go 1.26
    nodes: 3
    args: [--config=nats.conf, "--name={node}", --http_port=8222, "--routes={join nats , nats://{node}:6222}"]
    env: {POOL_SIZE: 3, PING_INTERVAL: 120s, KEY: '""', CATCHUP: 64MB}
    files: # by default, NATS syncs only every two minutes, so a power failure loses acknowledged messages
      nats.conf: |
        jetstream {store_dir: /data, sync_interval: always, key: $KEY, max_outstanding_catchup: $CATCHUP}
        cluster {name: example, port: 6222, pool_size: $POOL_SIZE}
        ping_interval: $PING_INTERVAL
        accounts {$SYS {users: [{user: operator, password: operator}]}}
    roles: {leader: new stream leader for, follower: Server is ready}
  client:
    package: ./client/harness
    args: ["-hosts={join nats , {node}}", -duration=40s]
    client: true
duration: 20m # the run ends sooner, when the client has checked the final state
budget: {healed: 40s}
swarm:
  cluster: # five servers cost three times as much as three
    cases:
      three: {}
      three-with-slow-disks: {disk.latency: "uniform(2ms, 20ms)"}
      three-with-a-slow-network: {network.latency: "uniform(2ms, 30ms)"}
      four: {programs.nats.nodes: 4}
      five: {programs.nats.nodes: 5}
  # An election takes 4 to 9 seconds. If faults start at once, half of the runs never store a message.
  fault-limits:
    cases:
      from-the-start: {}
      early: {budget.from: 3s}
      once-the-cluster-has-formed: {budget.from: 10s}
      one-server-at-a-time: {budget.from: 10s, budget.f: 1, budget.of: stopped, budget.settle: 500ms}
  disk.file-system: [ext4, ordered]
  storage:
    cases:
      default: {}
      encrypted: {programs.nats.env.KEY: secret}
      slow-catchup: {programs.nats.env.CATCHUP: 16KB}
  programs.nats.env.POOL_SIZE: [-1, 1, 3]
  programs.nats.env.PING_INTERVAL: [5s, 120s] # NATS would read 2m as two million
