name: amdahl
about: How much faster does a query get with more shards, and when does the coordinator become the bottleneck?
services:
  coordinator:
    time: 10ms # the serial part
    calls:
      - {to: shard, each: true, merge: 1ms}
  shard:
    instances: 16
    time: 190ms
    split: true # each shard does an equal part of the work
clients: # one query at a time
  count: 1
  timeout: 1s
network: {latency: 0s}
duration: 10s

vary:
  merging:
    cases:
      free: {"services.coordinator.calls[shard].merge": null}
      1 ms a shard: {}
  services.shard.instances: [1, 2, 4, 8, 16, 32, 64]
seeds: 2 # the runs involve no randomness
metrics: [throughput, "latency, mean", "shard: utilization"]
plot:
  - {name: speed, title: Queries per second by number of shards, x: services.shard.instances, y: throughput, by: merging}
expect: # Amdahl's law; the query that is in progress at the end is not counted
  - {metric: "latency, mean", value: "10 + 190/instances + (merging == 'free' ? 0 : instances)", within: 0.01%}
  - {metric: throughput, value: "1000 / (10 + 190/instances + (merging == 'free' ? 0 : instances))", within: 2.5%}
