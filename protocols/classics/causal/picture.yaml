about: "Causal broadcast: the reply b1 reaches n2 before the question a1, and its vector clock makes n2 hold it back"
protocol: causal-broadcast
params:
  load:
    script:
      - {node: 0, at: 5ms}
      - {node: 1, at: 28ms}
nodes: 3
duration: 78ms
network: {latency: 10ms}
faults: [{kind: disturb, to: [2], one-way: true, delay: 40ms, at: 4ms, for: 12ms}]
trace: {width: 1100}
