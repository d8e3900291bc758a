about: Message counts for a commit
protocol: three-phase-commit
nodes: 3
seeds: 5 # fewer runs could agree by chance
vary: {nodes: [2, 4, 7, 16]}
expect:
  - {metric: messages, value: 5*(nodes - 1)}
  - {metric: message delays, value: 5}
  - {metric: committed sites, value: nodes}
