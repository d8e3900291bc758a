# A short election timeout causes needless elections, and a long one makes each failover slow. The sweep searches the range between.
name: election-timeouts
study: election-timeouts
about: Which election timeouts give Raft a fast failover without needless elections?
protocol: raft
params: {heartbeat: 50ms, election-timeout: 300ms}
nodes: 3
duration: 10s
network: {latency: "exponential(mean=15ms)"}
faults:
  - {kind: stop, node: leader, at: 5s}

vary:
  params.election-timeout: {from: 55ms, to: 2s}
  delay:
    cases:
      2ms: {network.latency: "exponential(mean=2ms)"}
      15ms: {network.latency: "exponential(mean=15ms)"}
      40ms: {network.latency: "exponential(mean=40ms)"}
metrics: [longest_outage, elections_started]
# Two elections are needed: one at the start, and one after the leader stops.
goals: [failover<1s, elections_started<4]
