about: Message counts for one transaction
protocol: commit-wait
params: {transactions: 1}
nodes: 3
seeds: 5 # fewer runs could agree by chance
vary: {nodes: [3, 4, 7]}
expect:
  - {metric: messages, value: 2}
