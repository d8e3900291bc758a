protocol: raft
nodes: 3
duration: 1s
warm-up: 100ms
until: a leader is elected
