about: "An observed-remove set: n0 removes the x that it has seen, but n1's concurrent add has a different tag and survives"
protocol: crdt-set
params:
  every: 80ms
  load:
    script:
      - {node: 0, at: 5ms, do: "add x"}
      - {node: 0, at: 35ms, do: "remove x"}
      - {node: 1, at: 52ms, do: "add x"}
nodes: 2
duration: 140ms
network: {latency: 10ms}
faults: [{kind: partition, nodes: [1], at: 30ms, for: 40ms}]
trace: {width: 1100, level: messages}
