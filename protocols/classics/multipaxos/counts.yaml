about: Message counts for phase 1 followed by one command at a time, until every node has learned all commands
protocol: multi-paxos
params: {alpha: 1, heartbeat: 1s}
nodes: 3
duration: 500ms
seeds: 5 # fewer runs could agree by chance
vary:
  params.commands: [10, 1]
  nodes: [3, 5, 7]
expect:
  - {metric: messages, value: (3*commands + 2)*(nodes - 1)}
  - {metric: message delays, value: 2*commands + 3}
