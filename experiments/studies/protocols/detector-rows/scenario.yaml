# Failure detectors whose quality of service has a closed form, each in a setting where that form applies. The first two
# rows are NFD-S on a link that loses 1% of heartbeats and delays the rest by 20 ms on average. In the other rows, a
# node crashes. The forms for phi and SWIM need timers that are aligned with the crash and with each other.
name: detector-rows
study: detector-rows
about: Do the detection times and mistake rates of failure detectors match their closed forms?
protocol: detector
params: {algorithm: nfd-s, pairs: star, interval: 1s, delta: 1s}
nodes: 2
duration: 5000s
network:
  latency: exponential(mean=20ms)
  loss: 0.01

seeds: 100
vary:
  row:
    cases:
      NFD-S, delta 1s: {}
      NFD-S, delta 50ms: {params.delta: 50ms}
      timeout 300ms:
        params: {algorithm: timeout, pairs: star, interval: 100ms, timeout: 300ms}
        network: {latency: 10ms}
        duration: 20s
        faults: [{kind: crash, node: 1, up: "uniform(10s, 10100ms)", down: 1h}]
      phi at 1:
        params: {algorithm: phi, pairs: star, interval: 100ms, threshold: 1, window: 100, min-sd: 10ms, phase: aligned}
        network: {latency: 50ms}
        duration: 20s
        faults: [{kind: crash, node: 1, at: 10050ms}]
      phi at 3:
        params: {algorithm: phi, pairs: star, interval: 100ms, threshold: 3, window: 100, min-sd: 10ms, phase: aligned}
        network: {latency: 50ms}
        duration: 20s
        faults: [{kind: crash, node: 1, at: 10050ms}]
      phi at 5:
        params: {algorithm: phi, pairs: star, interval: 100ms, threshold: 5, window: 100, min-sd: 10ms, phase: aligned}
        network: {latency: 50ms}
        duration: 20s
        faults: [{kind: crash, node: 1, at: 10050ms}]
      phi at 8:
        params: {algorithm: phi, pairs: star, interval: 100ms, threshold: 8, window: 100, min-sd: 10ms, phase: aligned}
        network: {latency: 50ms}
        duration: 20s
        faults: [{kind: crash, node: 1, at: 10050ms}]
      SWIM, 10 members:
        params: {algorithm: swim, pairs: all, interval: 1s, timeout: 100ms, helpers: 1, phase: aligned}
        nodes: 10
        network: {latency: 1ms}
        duration: 20s
        faults: [{kind: crash, node: 0, at: 2500ms}]
      SWIM, 100 members:
        params: {algorithm: swim, pairs: all, interval: 1s, timeout: 100ms, helpers: 1, phase: aligned}
        nodes: 100
        network: {latency: 1ms}
        duration: 20s
        faults: [{kind: crash, node: 0, at: 2500ms}]
metrics: [mistake rate, mistake duration, query accuracy, detection time, time to first detection]
expect:
  - {metric: detection time, statistic: min, at-least: 0.21, where: {row: timeout 300ms}}
  - {metric: detection time, statistic: max, at-most: 0.31, where: {row: timeout 300ms}}
plot:
  - {name: detection, title: Detection time with a 300 ms timeout, y: detection time, kind: histogram, where: {row: timeout 300ms}}
  - {name: first, title: Periods until the first member detects the crash, y: time to first detection, kind: cdf, where: {row: "SWIM, 100 members"}}
full: {seeds: 2000}
