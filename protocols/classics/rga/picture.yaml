about: "A sequence CRDT: one replica edits 'at' to 'cat' and another to 'art'; r is anchored to a, not to an index, so both converge to 'cart'"
protocol: crdt-sequence
params:
  every: 80ms
  load:
    script:
      - {node: 0, at: 3ms, do: "insert a 0"}
      - {node: 0, at: 15ms, do: "insert t 1"}
      - {node: 0, at: 35ms, do: "insert c 0"}
      - {node: 1, at: 52ms, do: "insert r 1"}
nodes: 2
duration: 140ms
network: {latency: 10ms}
faults: [{kind: partition, nodes: [1], at: 30ms, for: 40ms}]
trace: {width: 1100, level: messages}
