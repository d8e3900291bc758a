about: "Chord: n0 finds key 54 by following fingers, while n6 joins between n1 and n2"
protocol: chord
params:
  bits: 6
  ids: [8, 21, 32, 42, 51, 56, 26]
  joiners: 1
  join-within: 0s
  period: 1s
  load: {script: [{node: 0, at: 70ms, do: "54"}]}
nodes: 7
duration: 120ms
network: {latency: 10ms}
# The run ends before the ring is ideal again, so liveness is not checked.
checks: [AtLeastOneRing, AtMostOneRing, OrderedRing, ConnectedAppendages, lookups in an ideal ring are correct]
trace: {width: 1200, level: messages}
