about: Message counts for a decision, which takes f + 1 rounds
protocol: floodset
nodes: 3
seeds: 5 # fewer runs could agree by chance
vary:
  params.f: [2, 1, 0]
  nodes: [3, 4, 7, 16]
expect:
  - {metric: messages, value: (f + 1)*nodes*(nodes - 1)}
  - {metric: rounds, value: f + 1}
