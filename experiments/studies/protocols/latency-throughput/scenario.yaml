# Each server has one core, which spends 150 µs on every message that it receives or sends. More and more clients write in
# a closed loop, until the busiest server saturates.
name: latency-throughput
study: latency-throughput
about: How does latency grow with throughput, and do more servers help?
protocol: raft
nodes: 3
duration: 1s
warm-up: 500ms
network: {latency: 250us}
processor: {receive: 150us, send: 150us}
clients:
  count: 8
  timeout: 200ms
  sticky: true
  retry: {policy: fixed, base: 20ms}
  workload: {think: exponential(mean=2ms), mix: {put: 1}, keys: {count: 1000}}
checks: []

seeds: 3
full: {seeds: 20, duration: 5s}
vary:
  system:
    cases:
      Raft without batching: {params: {max-batch: 1, window: 1000}}
      Raft with batching: {params: {max-batch: 64, window: 1}}
      primary-backup: {protocol: primary-backup}
      quorum store: {protocol: quorum, clients.sticky: false} # three copies of a key, however many servers there are
      quorum on all servers: {protocol: quorum, clients.sticky: false, params: {replicas: all, read: quorum, write: quorum}}
  nodes: [3, 5, 9]
  clients.count: [2, 4, 8, 16, 32]
metrics: [throughput, latency_mean, bottleneck_utilization]
expect:
  # For each write, the leader exchanges two messages with the client and with each follower.
  - metric: throughput
    where: {system: Raft without batching, clients.count: 32}
    value: 1 / (nodes * (processor.receive + processor.send))
    within: 3%
  # Node 0 is the view service, which takes no part in a write.
  - metric: throughput
    where: {system: primary-backup, clients.count: 32}
    value: 1 / ((nodes - 1) * (processor.receive + processor.send))
    within: 3%
  # However large the batches are, the leader still pays for the client's two messages.
  - metric: throughput
    where: {system: Raft with batching, clients.count: 32}
    at-most: 1 / (processor.receive + processor.send)
  # Of the three replicas, 3 - 3/nodes are not the coordinator. Both ends pay for the exchange with each of those.
  - metric: throughput
    where: {system: quorum store, clients.count: 32}
    at-most: nodes / ((1 + 2 * (3 - 3 / nodes)) * (processor.receive + processor.send))
  # With a copy on every server, as in Raft, the coordinator has that exchange with all the others.
  - metric: throughput
    where: {system: quorum on all servers, clients.count: 32}
    at-most: nodes / ((1 + 2 * (nodes - 1)) * (processor.receive + processor.send))
plot:
  - name: latency
    title: Latency against throughput, for Raft without batching
    x: clients.count
    x-metric: throughput
    y: latency_mean
    by: nodes
    where: {system: Raft without batching}
    log: none
    x-range: 0..
    width: 16cm
  - name: systems
    title: "Latency against throughput. Copies: 3 in the quorum store, nodes - 1 in primary-backup, otherwise one per node"
    x: clients.count
    x-metric: throughput
    y: latency_mean
    by: nodes
    log: y
    width: 19cm
    height: 15cm
