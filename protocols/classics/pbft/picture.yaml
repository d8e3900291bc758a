about: "PBFT's normal case (request, pre-prepare, prepare, commit, reply): n3 is Byzantine, and the other three replicas still form a quorum"
protocol: pbft
nodes: 5
network: {latency: 10ms}
faults: [{kind: lie, at: 0s, node: 3, how: corrupt}]
trace: {width: 1400, level: messages}
