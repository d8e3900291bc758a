about: Message counts for an update from the head to the client, excluding acknowledgments; one node is the master
protocol: chain-replication
nodes: 4
duration: 1s
clients: {count: 1, timeout: 1s, workload: {operations: 1, mix: {put: 1}}}
seeds: 5 # fewer runs could agree by chance
vary: {nodes: [2, 4, 7, 16]}
expect:
  - {metric: messages, value: nodes - 1}
  - {metric: message delays, value: nodes - 1}
