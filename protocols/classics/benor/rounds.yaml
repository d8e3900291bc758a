# Every process tosses a coin in every round, and n coins agree with probability 2^(1-n). The next round then decides.
about: How many rounds do random coins need to beat the adversary?
protocol: ben-or
params: {adversary: 1000000}
nodes: 3
seeds: 60
vary: {nodes: [3, 5, 7]}
metrics: [rounds]
plot: [{name: rounds, title: Rounds until the coins beat the adversary, x: nodes, y: rounds, log: y}]
expect: [{metric: rounds, value: 1 + 2^(nodes - 1)}]
