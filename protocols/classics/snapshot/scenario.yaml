about: Hunt with slow FIFO channels, and processes that pause
protocol: chandy-lamport
nodes: 4
duration: 2s
network: {latency: exponential(mean=10ms), fifo: true}
faults:
  - {kind: pause, up: exponential(mean=300ms), down: exponential(mean=20ms)}
