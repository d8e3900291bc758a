about: What does the clocks' uncertainty cost a transaction?
protocol: commit-wait
nodes: 3
network: {latency: "uniform(0.5ms, 1.5ms)"}
seeds: 20
vary: {params.uncertainty: [1ms, 2ms, 4ms, 7ms, 10ms]}
metrics: [commit latency]
plot: [{name: latency, title: A commit takes a round trip plus twice the uncertainty, x: params.uncertainty, y: commit latency}]
expect:
  - {metric: commit latency, value: 2 + 2000*uncertainty}
