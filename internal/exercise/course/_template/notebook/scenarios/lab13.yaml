# n1 sends heartbeats to n0, which suspects n1 after a period of silence. n1 never crashes, so every suspicion is a mistake.
protocol: detector
params: {algorithm: timeout, pairs: star, interval: 100ms, timeout: 150ms}
nodes: 2
duration: 10s
network:
  latency: uniform(0ms, 80ms)
