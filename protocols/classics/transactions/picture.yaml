about: "A deadlock across two shards: each transaction wants to write what the other has read; n0 finds the cycle and restarts the younger one"
protocol: transactions
params: {programs: [rx wy, ry wx]}
nodes: 4
network: {latency: 10ms}
trace: {width: 1400, level: messages}
