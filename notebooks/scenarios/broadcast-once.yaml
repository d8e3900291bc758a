# The sender sends its message to every other node, and that is all.
name: broadcast-once
about: Which failures can a broadcast survive?
protocol: reliable-broadcast
params:
  bug: best-effort
  load: {script: [{node: 0, at: 5ms}]}
nodes: 4
duration: 80ms
network: {latency: 10ms}
