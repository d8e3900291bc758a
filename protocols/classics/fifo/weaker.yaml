# violates: FIFO order
about: "Reliable broadcast does not guarantee FIFO order: message a2 overtakes a1, and is delivered first"
protocol: fifo-broadcast
params:
  bug: only-reliable
  load:
    script:
      - {node: 0, at: 5ms}
      - {node: 0, at: 12ms}
nodes: 3
duration: 62ms
network: {latency: 10ms}
faults: [{kind: disturb, from: [0], one-way: true, delay: 25ms, at: 4ms, for: 2ms}]
trace: {width: 1100, whole: true}
