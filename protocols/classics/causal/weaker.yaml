# violates: causal order
about: "FIFO broadcast does not guarantee causal order: n2 delivers the reply b1 before the question a1"
protocol: causal-broadcast
params:
  bug: only-fifo
  load:
    script:
      - {node: 0, at: 5ms}
      - {node: 1, at: 28ms}
nodes: 3
duration: 78ms
network: {latency: 10ms}
faults: [{kind: disturb, to: [2], one-way: true, delay: 40ms, at: 4ms, for: 12ms}]
trace: {width: 1100, whole: true}
