# Each client writes one shared row once, under optimistic concurrency control: it reads the version, writes with that
# version, and is rejected if another client wrote first. The model, the network and the policies are from M. Brooker,
# Exponential Backoff And Jitter, AWS Architecture Blog, 2015.
name: backoff-contention
study: backoff-contention
about: How should clients that contend for one row back off, and what does each policy cost in time and calls?
protocol: contention
params:
  policy: full-jitter # with the default base of 5ms and cap of 2s
nodes: 21 # the row, and 20 clients
network:
  latency: normal(mean=10ms, sd=2ms)

vary:
  clients: {cases: {5: {nodes: 6}, 10: {nodes: 11}, 20: {nodes: 21}, 50: {nodes: 51}, 100: {nodes: 101}, 200: {nodes: 201}}}
  params.policy: [none, exponential, equal-jitter, full-jitter, decorrelated]
seeds: 100
full: {seeds: 1000}
metrics: [completion time, calls, calls per client, wasted calls]
baseline: {params.policy: none}
plot:
  - {name: time, title: Time until every client has written, x: clients, y: completion time, by: params.policy, kind: lines, log: xy}
  - {name: calls, title: Calls until every client has written, x: clients, y: calls per client, by: params.policy, kind: lines, log: xy}
