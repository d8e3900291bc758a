# A node that receives the message for the first time sends it to every other node.
name: broadcast-flood
about: Which failures can a broadcast survive?
protocol: reliable-broadcast
params:
  load: {script: [{node: 0, at: 5ms}]}
nodes: 4
duration: 80ms
network: {latency: 10ms}
