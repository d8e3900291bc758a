about: "Paxos: A is chosen, but n0 crashes before anyone learns it; n1 wants to propose B, finds A in a promise, and proposes A instead"
protocol: paxos
params: {stagger: 45ms}
nodes: 3
network: {latency: 10ms}
faults:
  - {kind: omit-send, node: 0, peers: [1], p: 1, at: 18ms, for: 4ms}
  - {kind: crash, node: 0, at: 36ms}
trace: {width: 1200, level: messages}
