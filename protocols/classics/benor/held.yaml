about: How long can an adversary keep three processes from deciding?
protocol: ben-or
nodes: 3
seeds: 40
vary:
  params.coin: [parity, random]
  params.adversary: [30, 100, 300]
metrics: [rounds]
plot: [{name: held, title: The adversary can stall a fixed rule but not a coin, x: params.adversary, y: rounds, by: params.coin, log: xy}]
expect:
  - {metric: rounds, statistic: min, at-least: adversary + 1, where: {params.coin: parity}}
  - {metric: rounds, value: 1 + 2^(3 - 1), where: {params.coin: random}}
