# Clients of a service retry forever on a lossy network, so no operation fails.
duration: 2s
network: {latency: 5ms, loss: 20%}
services:
  api: {workers: 100, time: 10ms}
clients: {count: 2, timeout: 100ms, retry: {policy: fixed, base: 10ms}, workload: {loop: open, rate: 100/s, arrivals: constant}}
