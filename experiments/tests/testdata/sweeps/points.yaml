protocol: pingpong
params: {rounds: 20, retry: 100ms}
nodes: 2
duration: 1h
network: {latency: "uniform(5ms, 15ms)"}
seeds: 3
vary:
  network.loss: [0, 1.1]
  params.retry: [1s, 2s]
  faults: [null, [{kind: crash, node: 1, at: 2s}], [{kind: crash, node: 7, at: 2h}]]
measure: [pings per ruond]
expect:
- {measure: pings per round, value: 1/(1-los)^2}
- {measure: pings per round, value: log(loss - 1)}
- {measure: pings per round, value: 1/loss + params.retri + params.retry + network.latency}
