about: Message counts for one entry into the critical section
protocol: ricart-agrawala
params: {load: {script: [{node: 0}]}}
nodes: 3
seeds: 5 # fewer runs could agree by chance
vary: {nodes: [2, 3, 7, 16]}
expect:
  - {metric: messages, value: 2*(nodes - 1)}
  - {metric: message delays, value: 2}
