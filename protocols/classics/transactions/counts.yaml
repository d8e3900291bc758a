about: Message counts for a transaction without lock conflicts
protocol: transactions
nodes: 3
seeds: 1
vary: {params.operations: [1, 2, 4, 7]}
expect:
  - {metric: messages, value: 2*operations + 2}
  - {metric: message delays, value: 2*operations + 1}
