protocol: raft
nodes: 3
duration: 500ms
network: {loss: 0.8}
until: a leader is elected
