about: "Token ring: the token is lost; n0 detects this and purges the ring before it creates a new token"
protocol: token-ring
params: {laps: 1, patience: 80ms}
nodes: 3
network: {latency: 10ms}
faults: [{kind: disturb, from: [1], to: [2], loss: 1, at: 48ms, for: 5ms}]
trace: {width: 1000}
