# Two clocks start together. In 1,000 ticks of true time, one ticks 990 times and the other 1,015 times.
name: clock-drift
study: clock-drift
about: Two clocks tick at 990 and 1,015 per 1,000. When are they 5 s apart?
protocol: idle
nodes: 2
duration: 5m
clocks:
  skew-limit: 5s
faults:
  - {kind: drift, node: 0, ppm: -10000, at: 0s}
  - {kind: drift, node: 1, ppm: 15000, at: 0s}
metrics: [time_to_skew_limit, max_clock_skew, mean_clock_skew, max_clock_error]
