protocol: clocks
nodes: 5
faults:
  - {kind: crash, at: 1s}
  - {kind: crash, node: 1, nodes: [2], at: 1s}
  - {kind: crash, node: 1, up: 1s}
  - {kind: crash, node: 1, up: 1s, down: 1s, at: 2s}
  - {kind: recover, node: 1, up: 1s, down: 1s}
  - {kind: partition, at: 1s}
  - {kind: partition, at: 1s, from: [0, 1], to: [1, 2]}
  - {kind: heal, at: 1s, node: 3}
  - {kind: wall-step, at: 1s, node: 0}
  - {kind: wall-step, at: 1s, node: 0, by: "uniform(1ms, 2ms)"}
  - {kind: pause, nodes: [1, 1, 9], at: 1s, for: 1}
