about: Message counts for one lap of the token, in which every station can enter once
protocol: token-ring
params: {laps: 1, hold: 0s}
nodes: 3
seeds: 5 # fewer runs could agree by chance
vary: {nodes: [2, 3, 7, 16]}
expect:
  - {metric: messages, value: nodes}
  - {metric: message delays, value: nodes}
