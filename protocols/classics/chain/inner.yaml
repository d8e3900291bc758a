about: "A middle server fails while holding an update: the master relinks the chain, and the head resends its pending updates"
protocol: chain-replication
params: {beat: 60ms, phase: aligned}
nodes: 4
duration: 130ms
network: {latency: 8ms, fifo: true}
clients:
  count: 1
  timeout: 200ms
  workload: {}
  trace: |
    time,operation,key
    2ms,put,x
faults: [{kind: crash, node: 1, at: 25ms}]
trace: {width: 1200, level: messages}
