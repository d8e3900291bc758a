# violates: timestamps follow real time
about: "Without the wait, T2 starts after T1 has ended, and gets an earlier timestamp from n2's slow clock"
protocol: commit-wait
params: {transactions: 3, bug: no-wait}
nodes: 3
network: {latency: 2ms}
clocks: {offset: [0s, 6ms, -6ms]}
trace: {width: 1100, level: messages, whole: true}
