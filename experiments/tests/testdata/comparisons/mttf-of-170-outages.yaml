protocol: idle
nodes: 2
duration: 1825d
availability: {works: "parallel(n0, n1)"}
faults: [{kind: crash, up: "weibull(scale=1000h, shape=1.5)", down: "8h"}]
seeds: 200
metrics: [availability_by_time, unavailability, nines, outages, mttf, mttr]
