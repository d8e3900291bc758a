about: Message counts for an election in which every process is a candidate; it also takes two timeouts
protocol: bully
nodes: 3
duration: 1s
seeds: 5 # fewer runs could agree by chance
vary: {nodes: [2, 3, 7, 16]}
expect:
  - {metric: messages, value: (nodes - 1)*(nodes + 2)}
  - {metric: message delays, value: 2}
