about: "FIFO broadcast: message a2 overtakes a1, and is held back until a1 is delivered"
protocol: fifo-broadcast
params:
  load:
    script:
      - {node: 0, at: 5ms}
      - {node: 0, at: 12ms}
nodes: 3
duration: 62ms
network: {latency: 10ms}
faults: [{kind: disturb, from: [0], one-way: true, delay: 25ms, at: 4ms, for: 2ms}]
trace: {width: 1100}
