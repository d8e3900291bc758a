about: "Ben-Or: the live processes see no majority, so they abstain and toss coins; once the coins agree, they propose that value and decide"
protocol: ben-or
faults: [{kind: crash, node: 2, at: 3ms}]
nodes: 3
network: {latency: 10ms}
trace: {width: 1300, level: messages}
