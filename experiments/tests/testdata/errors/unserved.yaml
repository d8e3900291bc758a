protocol: pingpong
nodes: 2
clients:
  count: 1
  timeout: 10ms
  retry: {policy: full-jitter}
  workload: {keys: {law: hot, count: 1, hot: 1, exponent: 2}, mix: {}, rate: 5/s}
checks: [linearizable]
