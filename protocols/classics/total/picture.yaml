about: "Total order broadcast: n1 receives its own message b1 first, but holds it back until the sequencer n0 has ordered it after a1"
protocol: total-order-broadcast
params:
  load:
    script:
      - {node: 1, at: 3ms}
      - {node: 0, at: 7ms}
nodes: 2
duration: 44ms
network: {latency: 10ms}
trace: {width: 1100}
