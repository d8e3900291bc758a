about: Hunt with waits that start and end while probes are in flight, and processes that pause
protocol: deadlock-detection
nodes: 6
duration: 2s
network: {latency: exponential(mean=8ms), fifo: true}
faults:
  - {kind: pause, up: exponential(mean=1s), down: exponential(mean=20ms)}
