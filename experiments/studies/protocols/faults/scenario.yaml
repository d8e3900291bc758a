# Every kind of fault in turn, on three nodes. The diagram of this run shows how each is drawn.
name: faults
about: What every fault looks like
protocol: lamport
params:
  interval: 40ms
  local-share: 0.1
  durable: true
nodes: 3
duration: 2500ms
network:
  latency: uniform(8ms, 25ms)
  loss: 0.06
  duplicate: 0.06
  corrupt: {share: 0.05}
  bandwidth: 32kbit/s # a message takes 25ms
  queue: 100B # one message
clocks:
  offset: normal(mean=0ms, sd=3ms)
  drift: uniform(-100ppm, 100ppm)
disk: {latency: 6ms, torn: 0.3, kept: 0.2}
faults:
  - {kind: crash, node: 1, at: 120ms, for: 150ms}
  - {kind: partition, name: split, nodes: [0], at: 330ms, for: 120ms}
  - {kind: partition, name: mute, from: [2], to: [0, 1], one-way: true, at: 500ms, for: 80ms}
  - {kind: pause, node: 2, at: 620ms, for: 100ms}
  - {kind: wall-step, node: 0, by: -40ms, at: 760ms}
  - {kind: crash, node: 0, at: 800ms, effect: 1} # after the next handler's first effect
  - {kind: recover, node: 0, at: 900ms}
  - {kind: isolate, node: 1, at: 960ms, for: 60ms}
  - {kind: mute, node: 2, at: 1040ms, for: 60ms}
  - {kind: deafen, node: 0, at: 1120ms, for: 60ms}
  - {kind: omit-send, node: 1, p: 0.7, max: 3, peers: [0], at: 1200ms, for: 80ms}
  - {kind: omit-receive, node: 1, p: 0.7, at: 1300ms, for: 80ms}
  - {kind: slow, node: 2, factor: 10, work: 2ms, at: 1400ms, for: 100ms}
  - {kind: drift, node: 0, ppm: 100000, at: 1400ms, for: 150ms}
  - {kind: clock-step, node: 1, by: 30ms, at: 1500ms}
  - {kind: disk-slow, node: 0, factor: 5, at: 1560ms, for: 80ms}
  - {kind: disk-full, node: 2, at: 1560ms, for: 80ms}
  - {kind: backup, node: 1, at: 1600ms}
  - {kind: lose-writes, node: 0, p: 1, max: 2, at: 1660ms, for: 80ms}
  - {kind: tear-writes, node: 2, p: 0.5, at: 1660ms, for: 80ms}
  - {kind: disk-old, node: 1, at: 1760ms, for: 60ms}
  - {kind: disk-lost, node: 0, at: 1860ms, for: 60ms}
  - {kind: rot, node: 2, at: 1960ms}
  - {kind: disturb, name: burst, from: [0], to: [1, 2], loss: 0.5, delay: 10ms, jitter: 5ms, at: 2040ms, for: 120ms}
  - {kind: lie, node: 1, how: silent, at: 2200ms, for: 100ms}
  - {kind: stop, node: 2, at: 2400ms}
