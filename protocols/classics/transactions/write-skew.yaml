# violates: serializable
about: "Write skew: y := x+1 and x := y+1 lock only the keys that they write, so both write 1, which no serial order allows"
protocol: transactions
params: {programs: [rx wy, ry wx], bug: locks-what-it-writes}
nodes: 4
network: {latency: 10ms}
trace: {width: 1100, level: messages, whole: true}
