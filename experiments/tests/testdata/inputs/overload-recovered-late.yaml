protocol: overload
nodes: 1
duration: 30s
params: {service: 1ms}
clients: {count: 1, timeout: 100ms, workload: {loop: open, rate: 20/s, arrivals: constant}}
faults:
  - {kind: crash, node: 0, at: 23s, for: 1s}
