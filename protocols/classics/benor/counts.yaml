about: Message counts for one deciding round with equal inputs, excluding the announcement
protocol: ben-or
params: {inputs: ones}
nodes: 3
seeds: 5 # fewer runs could agree by chance
vary: {nodes: [3, 4, 7, 15]}
expect:
  - {metric: messages, value: 2*nodes*(nodes - 1)}
  - {metric: message delays, value: 2}
