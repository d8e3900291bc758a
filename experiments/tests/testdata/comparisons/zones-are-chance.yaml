protocol: idle
nodes: 3
duration: 365d
availability: {works: "kofn(2, n0, n1, n2)"}
domains: {levels: [{name: zone, up: exponential(mean=4380h), down: 2h}], spread: [1]}
seeds: 100
vary: {domains.spread: [[1], [2], [3]]}
metrics: [availability_by_time, outages, mttf]
