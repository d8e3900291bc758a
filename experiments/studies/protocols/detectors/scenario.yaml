# Node 0 monitors two other nodes over a link that loses 5% of heartbeats and delays the rest by 100 ms on average, with
# a long tail. One of the two crashes. The study runs every algorithm with parameters from aggressive to conservative.
name: detectors
study: detectors
about: How quickly does each failure detector detect a crash, and how often does it suspect a live node?
protocol: detector
params: {algorithm: nfd-s, pairs: star, interval: 1s, delta: 500ms, timeout: 1500ms, alpha: 400ms, threshold: 2, window: 500, min-sd: 10ms}
nodes: 3
duration: 20s
network:
  latency: exponential(mean=100ms)
  loss: 0.05
faults:
  - {kind: crash, node: 2, at: 12300ms}
