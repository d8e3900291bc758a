about: Message counts for a transaction without lock conflicts
protocol: transactions
nodes: 3
seeds: 5 # fewer runs could agree by chance
vary: {params.operations: [1, 2, 4, 7]}
expect:
  - {metric: messages, value: 2*operations + 2}
  - {metric: message delays, value: 2*operations + 1}
