about: Message counts for a cycle through all processes, each of which sends a probe
protocol: deadlock-detection
params: {whom: next, load: {each: 1, within: 0s}}
nodes: 3
seeds: 5 # fewer runs could agree by chance
vary: {nodes: [2, 3, 7, 16]}
expect:
  - {metric: messages, value: nodes*nodes}
  - {metric: message delays, value: nodes}
