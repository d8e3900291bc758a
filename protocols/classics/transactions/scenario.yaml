about: Hunt with four clients that contend for three keys, under delayed and duplicated messages and pauses
protocol: transactions
params: {each: 3}
nodes: 6
duration: 10s
network: {latency: exponential(mean=5ms), duplicate: 0.05}
faults: [{kind: pause, up: exponential(mean=2s), down: exponential(mean=50ms)}]
