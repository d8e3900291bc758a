about: Hunt with work messages that overtake the token or lag behind it, and machines that pause
protocol: termination-detection
nodes: 4
duration: 5s
network: {latency: exponential(mean=10ms)}
faults:
  - {kind: pause, up: exponential(mean=500ms), down: exponential(mean=30ms)}
