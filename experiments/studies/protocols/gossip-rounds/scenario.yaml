# One node knows a rumor. Rounds are synchronized, no message is lost, and a message takes a tenth of a round. In each
# round, every node calls one random peer. With push it sends the rumor if it knows it, with pull it asks for the rumor
# if it does not, and with push-pull it does whichever applies. The run ends when every node knows the rumor.
name: gossip-rounds
study: gossip-rounds
about: How many rounds does a rumor take to reach every node with push, pull and push-pull gossip?
protocol: gossip
params:
  round: 1s
nodes: 100
duration: 200s
until: all nodes are informed
network: {latency: constant(100ms)}
trace: {level: messages, events: 3000}

vary:
  params.mode: [push, pull, push-pull]
  nodes: [10, 30, 100, 300, 1000, 3000, 10000]
seeds: 40
full:
  seeds: {precision: 1%, of: rounds to reach all nodes, at-least: 30, at-most: 2000}
  vary.nodes: [10, 100, 1000, 10000, 100000, 1000000]
metrics: [rounds to reach all nodes, rounds to reach half of the nodes, messages per node, rumor messages per node]
plot:
  - {name: rounds, title: Rounds until every node knows the rumor, x: nodes, y: rounds to reach all nodes, by: params.mode, kind: lines, log: x}
  - {name: messages, title: Messages until every node knows the rumor, x: nodes, y: messages per node, by: params.mode, kind: lines, log: x}

expect:
  - {metric: rounds to reach all nodes, value: 12.31, within: 0.5%, where: {params.mode: push, nodes: 100}}
  - {metric: rounds to reach all nodes, value: 18.03, within: 0.5%, where: {params.mode: push, nodes: 1000}}
