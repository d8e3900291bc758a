# The source stops, and the other node loses the rumor in a crash.
protocol: gossip
nodes: 2
duration: 3s
faults:
  - {kind: stop, node: 0, at: 1s}
  - {kind: crash, node: 1, at: 1.5s, for: 0.1s}
