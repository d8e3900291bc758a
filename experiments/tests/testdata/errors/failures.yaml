protocol: pingpong
nodes: 3
faults:
  - {kind: omit-send, node: 0, at: 1s}
  - {kind: omit-receive, node: 0, at: 1s, p: 0, peers: [5]}
  - {kind: slow, node: 0, at: 1s, work: 1ms, ppm: 3}
  - {kind: slow, node: 0, at: 1s, factor: 0.5}
  - {kind: drift, node: 0, at: 1s, ppm: 0}
  - {kind: drift, node: 0, at: 1s, ppm: 600000}
  - {kind: clock-step, node: 0, at: 1s, by: -2s}
  - {kind: clock-step, node: 0, at: 1s}
  - {kind: stop, node: 0, at: 1s, for: 2s}
  - {kind: stop, node: 0, up: 1s, down: 2s}
  - {kind: disk-full, node: 0, at: 1s, crews: 1}
  - {kind: disk-full, up: 1s}
  - {kind: lose-writes, node: 0, at: 1s, p: 2, max: 0}
  - {kind: rot, at: 1s, undetected: maybe}
  - {kind: disturb, at: 1s}
  - {kind: disturb, at: 1s, loss: 0.5, one-way: true}
  - {kind: disturb, at: 1s, loss: 0.5, from: [9]}
  - {kind: backup, node: 0}
  - {kind: crash, at: 1s, trace: log.csv}
  - {kind: crash, trace: /etc/passwd}
  - kind: pause
    trace: |
      node,from,to
      n0,1s,2s
      n4,1s,2s
      n0,1.5s,1s
domains:
  levels: [{name: zone, up: 1s}, {name: rack, down: 2s, hit: 0, kind: isolate}]
  spread: [0]
  groups: [3]
budget: {f: 3, of: some, settle: 1, healed: 0s}
