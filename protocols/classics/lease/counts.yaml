about: Message counts for acquiring and releasing a free lock (delays are counted until it is held)
protocol: lease-lock
params: {rounds: 1}
nodes: 3
duration: 45ms # before the second client asks
checks: [no update is lost, one valid lease]
seeds: 5 # fewer runs could agree by chance
vary: {nodes: [3, 4, 7]}
expect:
  - {metric: messages, value: 3}
  - {metric: message delays, value: 2}
