# Five servers start together as followers with empty logs, on a network with delays of 30 to 40 ms. How long does it
# take until one is the leader? A narrow range of timeouts splits the vote, and a wide range makes every server wait.
# Each run is one election.
name: raft-elections
study: raft-elections
about: How long does an election take with narrow and wide timeout ranges, crashed servers and clock drift?
protocol: raft
params:
  election-min: 300ms
  election-max: 600ms
  heartbeat: 100ms
nodes: 5
duration: 10m
until: a leader is elected
checks: [election safety, one vote per term, trace integrity] # nothing else can happen before there is a leader
network:
  latency: uniform(30ms, 40ms)

seeds: 100
vary:
  servers:
    cases:
      all up: {}
      one down: {faults: [{kind: crash, node: 4, at: 0s}]}
  messages:
    cases:
      30 to 40 ms: {}
      35 ms: {network.latency: 35ms}
  clocks:
    cases:
      true: {}
      within 200 ppm: {clocks.drift: "uniform(-200ppm, 200ppm)"}
      within 10 %: {clocks.drift: "uniform(-100000ppm, 100000ppm)"}
  params.election-max: [360ms, 375ms, 400ms, 450ms, 600ms, 900ms]
metrics: [time until a leader is elected, split votes in the first round, elections won by the fastest clock]
plot:
  - {name: elections, title: Time until there is a leader, x: params.election-max, y: time until a leader is elected, by: servers, where: {messages: 30 to 40 ms, clocks: "true"}}
  - {name: drift, title: Time until there is a leader with clock drift, x: params.election-max, y: time until a leader is elected, by: clocks, where: {messages: 30 to 40 ms, servers: all up}}
  - {name: split, title: Elections that need more than one round, x: params.election-max, y: split votes in the first round, statistic: share, by: servers, where: {messages: 35 ms, clocks: "true"}}
  - {name: fastest, title: Elections won by the fastest clock, x: params.election-max, y: elections won by the fastest clock, statistic: share, by: clocks, where: {messages: 30 to 40 ms, servers: all up}}
  - {name: waits, title: How long an election takes, y: time until a leader is elected, kind: ccdf, by: servers, where: {messages: 30 to 40 ms, clocks: "true", params.election-max: 600ms}}
full: {seeds: 10000}
