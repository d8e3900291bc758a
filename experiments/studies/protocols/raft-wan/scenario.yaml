# Five Raft servers in five AWS regions, with clients in each region and measured latencies. Each region in turn is cut
# off along with its clients. That includes the leader's region, so the others elect a new leader. Servers also crash
# occasionally.
name: raft-wan
study: raft-wan
about: What do Raft's clients in five regions experience during crashes and network partitions?
protocol: raft
params:
  election-min: 500ms
  election-max: 1s
  heartbeat: 150ms
  pre-vote: true
  check-quorum: true
  reads: read-index
regions: [eu-central-1, eu-west-1, us-east-1, us-east-2, us-west-2]
duration: 60s
network:
  matrix: aws
  jitter: gamma(mean=2ms, shape=2)
  loss: 0.001
clocks:
  offset: normal(mean=0ms, sd=5ms)
  drift: uniform(-50ppm, 50ppm)
disk: {latency: "uniform(500us, 2ms)", kept: 0.3, torn: 0.1}
clients:
  count: 10
  timeout: 1s
  deadline: 3s
  retry: {policy: full-jitter, base: 20ms, cap: 500ms}
  tokens: true
  sticky: true
  near: true
  workload:
    loop: open
    rate: 4/s
    keys: {distribution: zipf, count: 20, exponent: 0.9}
    mix: {get: 1, put: 1}
faults:
  - {kind: partition, name: eu-central, nodes: [0, 5, 10], at: 8s, for: 5s}
  - {kind: partition, name: eu-west, nodes: [1, 6, 11], at: 18s, for: 5s}
  - {kind: partition, name: us-east-1, nodes: [2, 7, 12], at: 28s, for: 5s}
  - {kind: partition, name: us-east-2, nodes: [3, 8, 13], at: 38s, for: 5s}
  - {kind: partition, name: us-west, nodes: [4, 9, 14], at: 48s, for: 5s}
  - {kind: crash, up: exponential(mean=90s), down: "uniform(2s, 6s)"}
trace: {level: messages}

seeds: 8
vary:
  cut:
    cases:
      never: {faults: [{kind: crash, up: exponential(mean=90s), down: "uniform(2s, 6s)"}]}
      2s: {"faults[0].for": 2s, "faults[1].for": 2s, "faults[2].for": 2s, "faults[3].for": 2s, "faults[4].for": 2s}
      5s: {}
      8s: {"faults[0].for": 8s, "faults[1].for": 8s, "faults[2].for": 8s, "faults[3].for": 8s, "faults[4].for": 8s}
metrics: [availability, "latency, median", "latency, 99th percentile", leaders elected, time without a leader, time with both an old and a new leader, attempts per operation]
baseline: {cut: never}
expect: # each of five partitions isolates a fifth of the clients, whose operations fail if their deadline passes before it heals
  - {metric: availability, at-most: 1-(5-3)/60, where: {cut: 5s}}
  - {metric: availability, at-most: 1-(8-3)/60, where: {cut: 8s}}
plot:
  - {name: availability, title: Operations that complete in time, x: cut, y: availability, kind: points}
  - {name: leaderless, title: Time without a leader, x: cut, y: time without a leader, kind: box}
  - {name: tail, title: 99th percentile latency, x: cut, y: "latency, 99th percentile", kind: points}
  - {name: elections, title: Leaders elected per minute, x: cut, y: leaders elected}
full: {seeds: 500}
