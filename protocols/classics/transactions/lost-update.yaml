# violates: serializable
about: "Lost update: reads release their locks, so two transactions each add 1 to x and commit, but x ends up as 1"
protocol: transactions
params: {programs: [rx wx], stagger: 6ms, bug: short-read-locks}
nodes: 4
network: {latency: 10ms}
trace: {width: 1100, level: messages, whole: true}
