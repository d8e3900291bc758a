about: Message counts for a commit
protocol: two-phase-commit
nodes: 3
seeds: 1
vary: {nodes: [2, 3, 7, 16]}
expect:
  - {metric: messages, value: 3*(nodes - 1)}
  - {metric: message delays, value: 3}
  - {metric: committed sites, value: nodes}
