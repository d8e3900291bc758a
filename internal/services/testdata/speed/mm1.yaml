services:
  server: {time: exponential(mean=10ms)}
clients: {workload: {loop: open, rate: 80/s, keys: {count: 1}, mix: {get: 1}, operations: 10000000}}
network: {latency: 0s}
