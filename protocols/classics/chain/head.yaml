about: "The head fails: the master makes the next server the head, and the client retries"
protocol: chain-replication
params: {beat: 60ms, phase: aligned}
nodes: 4
duration: 175ms
network: {latency: 8ms, fifo: true}
clients:
  count: 1
  timeout: 100ms
  workload: {}
  retry: {policy: fixed, base: 1ms}
  repeat: true
  trace: |
    time,operation,key
    2ms,put,x
faults: [{kind: crash, node: 0, at: 5ms}]
trace: {width: 1200, level: messages}
