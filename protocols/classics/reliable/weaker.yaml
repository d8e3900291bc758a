# violates: agreement
about: "Best-effort broadcast is not reliable: n0 crashes after its first send, so n1 delivers the message and n2 never does"
protocol: reliable-broadcast
params:
  bug: best-effort
  load:
    script:
      - {node: 0, at: 5ms}
nodes: 3
duration: 42ms
network: {latency: 10ms}
faults: [{kind: crash, node: 0, at: 4ms, effect: 1}]
trace: {width: 1100, whole: true}
