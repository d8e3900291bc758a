# One year of three idle nodes that crash and recover. Each is down 1% of the time, and two must be up. The study places
# such nodes in zones that also fail.
study: replicas-and-zones
about: How available is a majority of 3 or 5 replicas across 1, 2, 3 or 5 zones?
protocol: idle
nodes: 3
duration: 8760h
faults:
  - {kind: crash, up: "exponential(mean=99h)", down: "exponential(mean=1h)"}
availability: {works: "majority(n0, n1, n2)", probes: 0.0003/s}
trace: {level: faults, events: 3000}
