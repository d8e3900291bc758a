# Ten jobs of 200 hours, each on its own machine. A machine crashes every 24 hours on average and restarts ten minutes
# later. A checkpoint takes five minutes. The study varies the interval between checkpoints.
name: checkpoint-interval
study: checkpoint-interval
about: How often should a long job write a checkpoint?
protocol: checkpoint
params: {work: 200h, every: 2h, cost: 5m, restart: 10m}
nodes: 10
duration: 1000h
faults:
  - {kind: crash, up: "exponential(mean=24h)", down: constant(1s)}
