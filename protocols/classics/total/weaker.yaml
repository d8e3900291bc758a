# violates: total order
about: "Causal broadcast does not guarantee total order: a1 and b1 are concurrent, and each sender delivers its own message first"
protocol: total-order-broadcast
params:
  bug: only-causal
  load:
    script:
      - {node: 1, at: 3ms}
      - {node: 0, at: 7ms}
nodes: 2
duration: 44ms
network: {latency: 10ms}
trace: {width: 1100, whole: true}
