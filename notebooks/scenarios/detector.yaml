# Node 1 sends node 0 ten heartbeats per second, and n0 suspects it after a period of silence. Every message arrives
# within 80 ms. After 30 seconds, n1 crashes.
name: detector
about: How long is too long?
protocol: detector
params: {algorithm: timeout, pairs: star, interval: 100ms, timeout: 150ms, phase: aligned}
nodes: 2
duration: 32s
network:
  latency: uniform(0ms, 80ms)
  timing: {model: synchronous, delta: 80ms}
faults:
  - {kind: crash, node: 1, up: "uniform(30s, 30100ms)", down: constant(1h)}
