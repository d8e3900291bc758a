# The coordinator crashes 5 ms before the votes arrive, for an exponential time with mean R. A participant asks for the
# decision every T = 50 ms, and a reply takes 20 ms. Its k-th request fails with probability exp(-(5 ms + kT)/R), unless
# a peer voted no and therefore knows the outcome.
about: How long does a participant wait when the coordinator crashes?
protocol: two-phase-commit
params: {start: 60s, timeout: 50ms}
nodes: 3
duration: 120s
network: {latency: 10ms}
faults: [{kind: crash, node: 0, up: 60015ms, down: exponential(mean=100ms)}]
seeds: 400
vary:
  votes: {cases: {all yes: {}, one no: {params.against: [2]}}}
  downtime:
    cases:
      20ms: {"faults[0].down": exponential(mean=20ms)}
      100ms: {"faults[0].down": exponential(mean=100ms)}
      200ms: {"faults[0].down": exponential(mean=200ms)}
      400ms: {"faults[0].down": exponential(mean=400ms)}
      600ms: {"faults[0].down": exponential(mean=600ms)}
metrics: [decision wait time]
plot: [{name: waiting, title: A participant waits for as long as the coordinator is down, x: downtime, y: decision wait time, by: votes, log: none}]
expect:
  - {metric: decision wait time, value: 20 + 50*(1 + exp(-0.005/downtime)/(exp(0.05/downtime) - 1)), where: {votes: all yes}}
  - {metric: decision wait time, value: 20 + 50, where: {votes: one no}}
