# violates: honest replicas execute the same requests
about: "Three replicas are too few: a Byzantine primary sends the request to n2 and a null request to n1, and forms a quorum with each"
protocol: pbft
params: {replicas: 3}
nodes: 4
network: {latency: 10ms}
faults: [{kind: lie, at: 0s, node: 0, how: twofaced}]
trace: {width: 1200, level: messages, whole: true}
