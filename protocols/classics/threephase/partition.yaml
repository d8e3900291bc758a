# violates: all decisions agree
about: "Three-phase commit in a partition: each side assumes that the other crashed, so precommitted sites commit while uncertain sites abort"
protocol: three-phase-commit
nodes: 3
network: {latency: 10ms}
faults: [{kind: partition, nodes: [0], at: 24ms}]
trace: {width: 1200, level: messages, whole: true}
