name: notes
protocol: primary-backup
params: {failover: naive, ping: 200ms, timeout: 450ms}
nodes: 2
duration: 3s
network: lan
clients: {count: 2, timeout: 400ms, tokens: true, retry: {policy: fixed, base: 20ms}, workload: {think: 200ms, keys: {count: 1}}}
vary:
  case:
    cases:
      damage: {faults: [{isolate: leader, at: 200ms, for: 1500ms}]}
      saturated: {processor: {receive: 70ms}}
      dead: {faults: [{stop: [0, 1], at: 500ms}]}
seeds: 2
metrics: [availability]
