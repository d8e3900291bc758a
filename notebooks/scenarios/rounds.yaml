# FloodSet with three nodes, whose inputs are 0, 1 and 2. Its two rounds start at 100 ms and 200 ms, and the nodes decide at
# 300 ms. Every message arrives within 80 ms, and no node crashes.
name: rounds
about: Does consensus in rounds need a bound on delays?
protocol: floodset
params: {f: 1, round: 100ms}
nodes: 3
duration: 1s
network:
  latency: uniform(0ms, 80ms)
  timing: {model: synchronous, delta: 80ms}
