# Five nodes in five AWS regions send each other messages at random, and stamp every event with a wall clock, a Lamport
# clock, a vector clock and a hybrid clock. The wall clocks drift by up to 50 ppm, like good quartz at varying
# temperatures. Every five minutes they synchronize with us-east-1 using Cristian's algorithm.
name: clocks-wan
study: clocks-wan
about: Which of wall, Lamport and vector clocks put an effect before its cause?
protocol: clocks
params:
  interval: 400ms
  local-share: 0.2
regions: [eu-central-1, eu-west-3, eu-west-2, us-east-1, us-east-2]
duration: 10m
network:
  matrix: aws
  jitter: gamma(mean=2ms, shape=2)
clocks:
  offset: normal(mean=0ms, sd=20ms)
  drift: uniform(-50ppm, 50ppm)
  sync: {method: cristian, server: 3, every: 5m}
