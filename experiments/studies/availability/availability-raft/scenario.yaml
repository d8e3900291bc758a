# A Raft cluster whose servers crash once a day and restart after a minute. The run covers a year, but simulates only
# the time around crashes and repairs.
study: availability-raft
about: How available are 3, 5 and 7 servers according to the majority formula, a Markov chain, renewal simulation and the protocol itself?
protocol: raft
nodes: 3
params: {election-min: 1600ms, election-max: 3090ms, heartbeat: 200ms}
network: {latency: 1ms}
duration: 8760h
faults:
  - {kind: crash, up: "exponential(mean=24h)", down: "exponential(mean=1m)"}
availability: {window: 10s, probes: 0.05/s}
trace: {level: messages, events: 5000}
