about: Message counts for one probe
protocol: termination-detection
params: {jobs: 0}
nodes: 3
seeds: 5 # fewer runs could agree by chance
vary: {nodes: [2, 3, 7, 16]}
expect:
  - {metric: messages, value: nodes}
  - {metric: message delays, value: nodes}
