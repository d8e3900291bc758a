about: Message counts for an election in which every process is a candidate, excluding the announcement
protocol: ring-election
nodes: 4
seeds: 5 # fewer runs could agree by chance
vary:
  params.order: [rising, falling]
  nodes: [3, 4, 7, 16]
expect:
  - {metric: messages, value: 2*nodes - 1, where: {params.order: rising}}
  - {metric: messages, value: nodes*(nodes + 1)/2, where: {params.order: falling}}
  - {metric: message delays, value: nodes}
