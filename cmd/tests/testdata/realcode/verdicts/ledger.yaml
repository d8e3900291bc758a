protocol: ledger
nodes: 2
duration: 5s
faults:
- {kind: crash, node: 0, at: 1s, for: 1s}
- {kind: pause, node: 0, at: 3s, for: 1s}
