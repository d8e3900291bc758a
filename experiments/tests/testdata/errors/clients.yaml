protocol: kv
nodes: 1
network: {loss: 0.1}
clients:
  count: 0
  regions: [eu-west-1]
  timeout: 0s
  deadline: 0s
  near: true
  hedge: 2s
  retry: {policy: fixed, cap: 1s, budget: {tokens: 0, ratio: 1}}
  workload:
    loop: open
    think: 1s
    arrivals: bursts
    rate: 20
    keys: {law: zip, count: 3, hot: 3}
    mix: {get: -1, put: 0}
faults:
  - {kind: crash, node: 9, at: 1s}
checks: [linearisable]
