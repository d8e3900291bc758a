# Node 0 pings node 1 repeatedly over a link that loses messages independently in each direction. The retry timeout is
# longer than any round trip, so each attempt succeeds independently with probability (1-p)^2.
name: pingpong-loss
about: How many attempts does it take to get a reply when each message is lost with probability p?
protocol: pingpong
params:
  rounds: 200
  retry: 100ms
nodes: 2
duration: 1h
network:
  latency: uniform(5ms, 15ms)
  loss: 0.1

seeds: 30
vary:
  network.loss: {from: 0, to: 0.5, step: 0.05}
metrics: [pings per round]
expect:
  - {metric: pings per round, value: 1/(1-loss)^2}
plot:
  - {name: attempts, title: Attempts until a reply, x: network.loss, y: pings per round}
full: {seeds: 1000}
