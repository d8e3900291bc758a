about: "Commit wait: n1's clock is 6 ms fast and n2's is 6 ms slow, but each waits 14 ms, so the timestamps still rise"
protocol: commit-wait
params: {transactions: 3}
nodes: 3
network: {latency: 2ms}
clocks: {offset: [0s, 6ms, -6ms]}
trace: {width: 1100, level: messages}
