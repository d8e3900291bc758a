about: "The tail fails: its predecessor becomes the tail, which completes the update that it had forwarded"
protocol: chain-replication
params: {beat: 60ms, phase: aligned}
nodes: 4
duration: 175ms
network: {latency: 8ms, fifo: true}
clients:
  count: 1
  timeout: 100ms
  workload: {}
  trace: |
    time,operation,key
    2ms,put,x
    130ms,get,x
faults: [{kind: crash, node: 2, at: 25ms}]
trace: {width: 1200, level: messages}
