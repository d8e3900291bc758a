# After a round of 30 ms, each node tells the others what it heard. After a second round, it takes the majority.
name: broadcast-vote
about: Which failures can a broadcast survive?
protocol: generals
params: {m: 1, order: attack, start: 5ms, round: 30ms}
nodes: 4
duration: 80ms
network: {latency: 10ms}
