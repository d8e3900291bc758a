# Messages take d = 10 ms. A proposer learns of a rival's ballot d after it starts, and the rival's accept arrives 3d
# after it starts. A new prepare therefore preempts that ballot if it is sent within d. That happens with probability
# d/backoff, or always if backoff is at most d.
about: How often do two proposers that start together need more than one round?
protocol: paxos
nodes: 3
duration: 300ms
network: {latency: 10ms}
checks: [only one value is chosen]
seeds: 400
vary:
  delays: {cases: {all 10 ms: {}, 5 to 15 ms: {network.latency: "uniform(5ms, 15ms)"}}}
  params.backoff: [0ms, 10ms, 15ms, 20ms, 30ms, 40ms, 60ms, 80ms]
metrics: [runs with multiple rounds]
plot: [{name: backoff, title: How often dueling proposers need more than one round, x: params.backoff, y: runs with multiple rounds, by: delays}]
expect: [{metric: runs with multiple rounds, value: "0.01/max(backoff, 0.01)", where: {delays: all 10 ms}}]
