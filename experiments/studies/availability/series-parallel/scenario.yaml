# One year of six idle nodes that crash and recover. Three are up 95% of the time, and one of them is needed. The other
# three are up 99% of the time, and two of them are needed. The key study adds fixed examples, such as "3 in
# parallel", which do not depend on this file. Remove that key to see only your own system.
study: series-parallel
about: How available are components in series, in parallel and mixed, with and without common-cause failures?
protocol: idle
nodes: 6
duration: 8760h
faults:
  - {kind: crash, nodes: [0, 1, 2], up: "exponential(mean=19h)", down: "exponential(mean=1h)"}
  - {kind: crash, nodes: [3, 4, 5], up: "exponential(mean=99h)", down: "exponential(mean=1h)"}
availability: {works: "series(parallel(n0, n1, n2), kofn(2, n3, n4, n5))", probes: 0.0003/s}
trace: {level: faults, events: 3000}
