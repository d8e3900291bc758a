# The nodes have consecutive identifiers from 0. The key's predecessor is the last node, whose distance from the first
# has a one in every bit, and each hop clears one bit.
about: Message counts for the longest lookup among nodes with consecutive identifiers
protocol: chord
params:
  bits: 6
  ids: [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15]
  period: 1h
  load: {script: [{node: 0, at: 0s, do: "63"}]}
nodes: 4
duration: 1s
seeds: 5 # fewer runs could agree by chance
vary: {nodes: [4, 8, 16]}
expect:
  - {metric: messages, value: 2*log2(nodes)}
  - {metric: message delays, value: 2*log2(nodes)}
