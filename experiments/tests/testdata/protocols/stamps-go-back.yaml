# n0 restarts without its logical clock, and its wall clock has been set back.
protocol: hlc
params: {durable: false}
nodes: 2
duration: 2s
faults:
  - {kind: crash, node: 0, at: 1s, for: 100ms}
  - {kind: wall-step, node: 0, by: -500ms, at: 1050ms}
