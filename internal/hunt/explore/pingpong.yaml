about: One ping and its reply
protocol: pingpong
params: {rounds: 1, retry: 1s}
nodes: 2
network: {latency: "uniform(4ms, 14ms)"}
