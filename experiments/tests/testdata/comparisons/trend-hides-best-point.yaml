protocol: abd
nodes: 3
duration: 365d
availability: {}
faults: [{kind: crash, up: exponential(mean=95h), down: exponential(mean=5h)}]
seeds: 30
vary: {nodes: [3, 4, 5, 6]}
metrics: [unavailability]
expect: [{metric: unavailability, value: "1-kofn(floor(nodes/2)+1, nodes, 0.95)"}]
