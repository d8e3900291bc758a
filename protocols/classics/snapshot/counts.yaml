about: Message counts for the markers of a snapshot
protocol: chandy-lamport
nodes: 3
seeds: 1
vary: {nodes: [2, 3, 7, 16]}
expect:
  - {metric: messages, value: nodes*(nodes - 1)}
  - {metric: message delays, value: 2}
