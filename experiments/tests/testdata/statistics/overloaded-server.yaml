# 150 requests a second at a server that can serve 100, from a client that never gives up.
protocol: overload
params: {service: 10ms, law: constant, workers: 1}
nodes: 1
network: {latency: 0ms}
clients: {count: 1, timeout: 1h, workload: {loop: open, rate: 150/s, mix: {get: 1}}}
duration: 10s
checks: []
