about: "Chandy-Lamport: each process records its state on its first marker; including the $15 in flight, the snapshot adds up to $300"
protocol: chandy-lamport
params: {at: 17ms, load: {script: [{node: 0, at: 3ms}, {node: 2, at: 22ms}]}}
nodes: 3
duration: 50ms
network: {latency: 10ms, fifo: true}
trace: {width: 1100}
