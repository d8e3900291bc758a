about: "Multi-Paxos: one prepare covers all slots; the leader crashes, and the next leader finds A2 in the promises and completes it"
protocol: multi-paxos
params: {commands: 2, alpha: 1, heartbeat: 40ms}
nodes: 3
duration: 1s
until: all nodes learn all commands
network: {latency: 10ms}
faults: [{kind: crash, node: 0, at: 55ms}]
trace: {width: 1400, level: messages, time: rank}
