about: Message counts for a single proposal, until every node has learned it
protocol: paxos
params: {proposers: 1}
nodes: 3
seeds: 5 # fewer runs could agree by chance
vary: {nodes: [3, 5, 7, 16]}
expect:
  - {metric: messages, value: 5*(nodes - 1)}
  - {metric: message delays, value: 5}
