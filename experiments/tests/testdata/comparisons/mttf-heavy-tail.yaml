protocol: idle
nodes: 1
duration: 1000s
faults: [{kind: crash, up: "lognormal(median=324.652s, sigma=1.5)", down: 1s}]
availability: {works: n0, probes: 0.0001/s}
metrics: [mttf]
expect: [{metric: mttf, value: 1000}]
seeds: {first: 331, count: 30}
