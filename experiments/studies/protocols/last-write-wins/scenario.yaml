# R + W > N, so every read reaches a replica that has the latest write. But that write loses to an older one if its
# server's clock is behind. Only the skew matters, so the drift is exaggerated to keep the runs short.
name: last-write-wins
study: last-write-wins
about: How many reads are stale when drifting clocks order the writes?
protocol: quorum
params: {replicas: 3, read: 2, write: 2, versions: wall}
nodes: 3
duration: 20s
clocks:
  drift: normal(mean=0ppm, sd=2000ppm)
clients:
  count: 1
  timeout: 100ms
  workload: {think: exponential(mean=40ms), keys: {count: 1}}

seeds: 30
vary:
  clocks.drift:
    - normal(mean=0ppm, sd=10ppm)
    - normal(mean=0ppm, sd=1000ppm)
    - normal(mean=0ppm, sd=2000ppm)
    - normal(mean=0ppm, sd=5000ppm)
metrics: [stale_reads, mean_clock_skew]
plot:
  - {name: stale-reads, title: Stale reads under last-write-wins, x: clocks.drift, x-metric: mean_clock_skew, y: stale_reads}
