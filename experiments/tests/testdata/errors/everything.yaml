name: 1.10
about: every section has a mistake
protocol: pingpnog
nodes: 3
duration: 10 parsecs
network:
  latncy: 5ms
  latency: uniform(5ms, 15)
  loss: 1.5
  duplicate: 500%
  matrix: aws
  timing: {model: synchronous}
  bandwidth: 100
clocks:
  drift: uniform(-50, 50ppm)
  offset: normal(mean=0ms, std=2ms)
  sync: {method: ntpd, server: 7, every: 0s}
faults:
  - kind: crsh
    at: 1s
  - kind: crash
    node: 3
    at: -1s
  - kind: partition
    nodes: [0, 1, 2]
    at: 20s
    by: 3ms
  - {kind: wall-step, node: n1, at: 1}
limits: {events: 1.5}
limits: {events: 1}
