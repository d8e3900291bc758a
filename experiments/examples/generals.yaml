# generals.yaml
about: Can one traitor confuse the generals?
protocol: generals
params: {m: 1, order: attack, start: 10ms, round: 30ms}
nodes: 3
network: {latency: "uniform(4ms, 14ms)"}
