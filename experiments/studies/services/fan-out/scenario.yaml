name: fan-out
about: How long does a search across 100 leaves take when one is slow, and does it help not to wait for the last responses?
services:
  root:
    calls:
      - {to: leaf, each: true, need: 100}
  leaf:
    instances: 100
    workers: 8
    time: exponential(mean=10ms)
clients:
  count: 1
  timeout: 10s
  workload: {think: 200ms}
network: {latency: 0s}
faults:
  - {kind: slow, service: leaf, instance: 0, factor: 10, at: 0s}
duration: 25s

vary:
  services.root.calls[leaf].need: [100, 99, 95]
  faults[0].factor: [1, 5, 10, 20]
seeds: 15
full: {seeds: 200}
metrics: ["latency, mean", "latency, p95"]
plot:
  - {name: latency, title: Latency when one of 100 leaves is slowed down, x: "faults[0].factor", y: "latency, mean", by: "services.root.calls[leaf].need"}
expect: # the time until need - 1 of the 99 fast leaves have replied, plus one more reply if the slow leaf has not replied by then
  - metric: latency, mean
    value: >-
      1000 * mean_of(services.leaf.time) * (harmonic(99) - harmonic(100 - need)
      + gamma(100) / gamma(100 + 1/factor) * gamma(100 - need + 1/factor) / factorial(100 - need))
