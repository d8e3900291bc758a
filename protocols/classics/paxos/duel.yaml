# violates: all nodes learn the value
about: "Dueling proposers: with a backoff shorter than a message delay, each prepare preempts the other's accept, forever"
protocol: paxos
params: {backoff: 8ms, stagger: 5ms}
nodes: 3
duration: 60ms
network: {latency: 10ms}
trace: {width: 1400, level: messages, whole: true}
