about: "A CRDT counter: each side of a partition increments its own entries, and the merge loses no update"
protocol: crdt-counter
params:
  every: 80ms
  load:
    script:
      - {node: 0, at: 5ms, do: "+2"}
      - {node: 0, at: 35ms, do: "+3"}
      - {node: 1, at: 52ms, do: "-1"}
nodes: 2
duration: 140ms
network: {latency: 10ms}
faults: [{kind: partition, nodes: [1], at: 30ms, for: 40ms}]
trace: {width: 1100, level: messages}
