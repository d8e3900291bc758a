# violates: one coordinator
about: "The bully algorithm in a partition: each side mistakes the other for crashed, and elects its own coordinator"
protocol: bully
nodes: 3
duration: 300ms
network: {latency: 10ms}
faults: [{kind: partition, nodes: [2], at: 80ms}]
trace: {width: 1000, whole: true}
