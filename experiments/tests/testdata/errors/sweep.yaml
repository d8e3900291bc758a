protocol: pingpong
params: {rounds: 20, retry: 100ms}
nodes: 2
duration: 1h
network: {latency: "uniform(5ms, 15ms)"}
seeds: {precision: 5%, of: latency, median}
vary:
  network.loss: [0, 1.1, 0, {a: 1}]
  params.retry: {from: 50ms, to: 10ms, count: 3, scale: logs}
  params.rounds: {from: 5, to: 10ms, cuont: 3}
  policy: {cases: {short: {params.rounds: 500, "bad key": 3}, long: {seeds: 4}}}
  other: {cases: [a, b]}
  nodes: []
  duration: 5s
  about: [a, b]
  faults[x].at: [1s]
measure: [pings per round, pings per round]
baseline: {polcy: short, policy: shrt}
plot: [{x: network.loss, y: pings per round, by: policy, kind: linez}]
expect:
- {measure: pings per round, value: 1/(1-los)^2}
- {measure: pings per round, value: "1/(1-loss", within: 5}
- {measure: pings per round}
- {measure: pings per round, value: 1, at-most: 3, because: 3}
- {measure: pings per round, at-most: 3, within: 3%, because: x, where: {network.loss: 0.3}, statistic: meen}
full: {seeds: 10000, "": 4}
until: all rounds complet
warm-up: 2h
