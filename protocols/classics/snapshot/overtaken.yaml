# violates: the cut is consistent
about: "Chandy-Lamport without FIFO channels: a transfer overtakes the marker, and the snapshot counts it at both ends"
protocol: chandy-lamport
params: {at: 10ms, load: {script: [{node: 0, at: 17ms}]}}
nodes: 2
network: {latency: 10ms}
faults: [{kind: disturb, from: [0], one-way: true, delay: 20ms, at: 9ms, for: 2ms}]
trace: {width: 1000, whole: true}
