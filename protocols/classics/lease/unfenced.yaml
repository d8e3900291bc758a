# violates: no update is lost
about: "A lease without fencing: n2 and n3 both act as the lock holder, so one of their two increments is lost"
protocol: lease-lock
params: {rounds: 1, bug: no-fencing}
nodes: 4
network: {latency: 10ms}
faults: [{kind: pause, node: 2, at: 50ms, for: 185ms}]
trace: {width: 1400, time: compressed, level: messages, whole: true}
