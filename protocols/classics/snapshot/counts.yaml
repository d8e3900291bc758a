about: Message counts for the markers of a snapshot
protocol: chandy-lamport
nodes: 3
seeds: 5 # fewer runs could agree by chance
vary: {nodes: [2, 3, 7, 16]}
expect:
  - {metric: messages, value: nodes*(nodes - 1)}
  - {metric: message delays, value: 2}
