about: Message counts for one broadcast, until the last relay has arrived
protocol: reliable-broadcast
params: {load: {script: [{node: 1}]}}
nodes: 3
seeds: 5 # fewer runs could agree by chance
vary: {nodes: [2, 3, 7, 16]}
expect:
  - {metric: messages, value: nodes*(nodes - 1)}
  - {metric: message delays, value: 2}
