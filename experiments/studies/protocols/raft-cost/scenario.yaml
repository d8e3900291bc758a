# Raft without batching. Node 0 has a fast clock until it is elected, so it becomes the leader. One open-loop client
# issues twenty writes per second. One-way delays are half of measured round-trip times, without jitter.
name: raft-cost
study: raft-cost
about: What does a committed Raft entry cost in messages and latency, for 3 to 9 servers in one region and in several?
protocol: raft
params:
  election-min: 4s
  election-max: 4100ms
  heartbeat: 50ms
  max-batch: 1
  window: 64
nodes: 5
regions: [us-east-1, us-west-2, eu-west-1, ap-northeast-1, sa-east-1]
duration: 20s
warm-up: 5s
network:
  matrix: aws
clients:
  count: 1
  regions: [us-east-1]
  timeout: 1s
  retry: {policy: fixed, base: 500ms}
  sticky: true
  workload:
    loop: open
    rate: 20/s
    operations: 300
    mix: {put: 1}
faults:
  - {kind: drift, node: 0, ppm: 100000, at: 0s, for: 4500ms}
trace: {level: messages, events: 20000}

seeds: 10
vary:
  place:
    cases:
      one region: {regions: [us-east-1]}
      Europe: {regions: [eu-central-1, eu-west-1, eu-west-2, eu-west-3, eu-north-1], clients.regions: [eu-west-1]}
      world, led from Virginia: {}
      world, led from São Paulo: {regions: [sa-east-1, us-east-1, us-west-2, eu-west-1, ap-northeast-1]}
  nodes: [3, 5, 7, 9]
metrics: [messages per entry, "messages per entry, with heartbeats", "bytes per entry, with heartbeats", commit latency, "latency, median"]
expect:
  - {metric: messages per entry, value: 2*(nodes-1)}
plot:
  - {name: latency, title: Time until an entry is committed, x: nodes, y: commit latency, by: place}
  - {name: client, title: Client latency, x: nodes, y: "latency, median", by: place}
  - {name: messages, title: Messages per entry with heartbeats, x: nodes, y: "messages per entry, with heartbeats", where: {place: one region}}
full: {seeds: 1000}
