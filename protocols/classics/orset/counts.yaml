about: Message counts for propagating one update, which the writer does not wait for
protocol: crdt-set
params: {load: {script: [{node: 1}]}}
nodes: 3
duration: 100ms
seeds: 5 # fewer runs could agree by chance
vary: {nodes: [2, 3, 7, 16]}
expect:
  - {metric: messages, value: nodes - 1}
  - {metric: message delays, value: 1}
