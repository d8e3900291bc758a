# Each round is preempted with probability 10 ms/backoff (see backoff.yaml), so the number of rounds is geometric.
about: How many rounds do two dueling proposers need?
protocol: paxos
nodes: 3
duration: 2s
network: {latency: 10ms}
checks: [only one value is chosen]
seeds: 200
vary: {params.backoff: [12ms, 15ms, 20ms, 40ms, 80ms]}
metrics: [rounds]
plot: [{name: rounds, title: Rounds until a value is chosen, x: params.backoff, y: rounds}]
expect: [{metric: rounds, value: 1/(1 - 0.01/backoff)}]
