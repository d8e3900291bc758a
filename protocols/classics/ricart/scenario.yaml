about: Hunt with reordered messages, and processes that pause
protocol: ricart-agrawala
nodes: 5
duration: 5s
network: {latency: exponential(mean=10ms)}
faults:
  - {kind: pause, up: exponential(mean=500ms), down: exponential(mean=30ms)}
