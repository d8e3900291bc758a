about: "Reliable broadcast: n0 crashes after its first send, but n1 relays the message, so n2 delivers it too"
protocol: reliable-broadcast
params:
  load:
    script:
      - {node: 0, at: 5ms}
nodes: 3
duration: 42ms
network: {latency: 10ms}
faults: [{kind: crash, node: 0, at: 4ms, effect: 1}]
trace: {width: 1100}
