# n3 never receives a message, and restarts once.
protocol: paxos
nodes: 4
duration: 5s
faults:
  - {kind: isolate, node: 3, at: 0s}
  - {kind: crash, node: 3, at: 4s, for: 0.1s}
