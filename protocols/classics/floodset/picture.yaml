about: "FloodSet: n0 and then n1 crash while they pass on the value 0, so it takes the third round to reach n3"
protocol: floodset
params: {f: 2}
nodes: 4
network: {latency: 20ms}
faults:
  - {kind: crash, node: 0, at: 45ms, effect: 1} # in round 1, it reaches only n1
  - {kind: crash, node: 1, at: 95ms, effect: 1} # in round 2, it reaches only n2
trace: {width: 1300, level: messages}
