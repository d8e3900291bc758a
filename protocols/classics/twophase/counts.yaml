about: Message counts for a commit
protocol: two-phase-commit
nodes: 3
seeds: 5 # fewer runs could agree by chance
vary: {nodes: [2, 3, 7, 16]}
expect:
  - {metric: messages, value: 3*(nodes - 1)}
  - {metric: message delays, value: 3}
  - {metric: committed sites, value: nodes}
