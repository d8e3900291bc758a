about: "Chain replication: an update travels from the head to the tail, the tail replies, and acknowledgments travel back to the head"
protocol: chain-replication
params: {beat: 1s, phase: aligned}
nodes: 4
duration: 110ms
network: {latency: 8ms, fifo: true}
clients:
  count: 1
  timeout: 100ms
  workload: {}
  trace: |
    time,operation,key
    2ms,put,x
    70ms,get,x
trace: {width: 1200, level: messages}
