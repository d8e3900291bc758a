protocol: overload
nodes: 1
duration: 30s
params: {service: 1ms}
clients: {count: 1, timeout: 100ms, workload: {loop: open, rate: 20/s, arrivals: constant}}
warm-up: 7s
faults:
  - {kind: partition, from: [0], to: [1], at: 5s, for: 5s}
