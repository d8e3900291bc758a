about: Hunt with sites that crash, possibly in the middle of a broadcast, and recover; every message arrives in time
protocol: three-phase-commit
nodes: 4
duration: 4s
network: {latency: "uniform(1ms, 8ms)"}
disk: {latency: "uniform(100us, 2ms)", kept: 0.3}
faults:
  - {kind: crash, up: exponential(mean=150ms), down: exponential(mean=80ms), effect: 3}
  - {kind: crash, node: 0, up: "uniform(8ms, 30ms)", down: exponential(mean=200ms), effect: 3}
budget: {f: 3, healed: 400ms}
