# Node 0 suspects node 1 when it has had no heartbeat for the timeout. Node 1 never fails, so every suspicion is false.
name: timing-models
study: timing-models
about: Which timeout avoids false suspicions in a synchronous, a partially synchronous and an asynchronous network?
protocol: detector
params: {pairs: star, interval: 100ms, timeout: 200ms}
nodes: 2
duration: 60s
network:
  latency: lognormal(median=40ms, sigma=1.5)

seeds: 30
vary:
  params.timeout: [150ms, 175ms, 200ms, 300ms, 600ms, 1s, 2s]
  timing:
    cases:
      synchronous: {network.timing: {model: synchronous, delta: 100ms}}
      partially synchronous:
        network.timing: {model: partially-synchronous, delta: 100ms, gst: 20s, starved: {share: 0.3, for: 700ms}}
      partially synchronous after GST: # a minute again, which begins when the last late heartbeat has arrived
        network.timing: {model: partially-synchronous, delta: 100ms, gst: 20s, starved: {share: 0.3, for: 700ms}}
        warm-up: 21s
        duration: 81s
      asynchronous: {network.timing: {model: asynchronous, starved: {share: 0.3, for: 700ms}}}
metrics: [mistakes]
expect:
  # Two heartbeats arrive less than interval + delta apart. With a shorter timeout, each of them can be late.
  - metric: mistakes
    statistic: max
    at-most: "params.timeout >= params.interval + network.timing.delta ? 0 : duration / params.interval"
    where: {timing: synchronous}
  - metric: mistakes
    statistic: max
    at-most: "params.timeout >= params.interval + network.timing.delta ? 0 : duration / params.interval"
    where: {timing: partially synchronous after GST}
plot:
  - {name: suspicions, title: False suspicions in one minute, x: params.timeout, y: mistakes, by: timing, kind: heat, log: y}
