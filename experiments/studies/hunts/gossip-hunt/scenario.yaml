# A rumor spreads in a small cluster under loss, duplication, delayed messages, crashes and clock drift. The hunt looks
# for a node that invents a rumor, forgets it, or never hears it.
name: gossip-hunt
about: Does every node hear the rumor, and only that rumor, despite message loss and crashes?
protocol: gossip
params:
  mode: push-pull
  round: 100ms
  sources: 2
nodes: 15
duration: 10s
network:
  latency: uniform(1ms, 20ms)
  loss: 0.2
  duplicate: 0.05
  reorder: {share: 0.05, by: "uniform(20ms, 420ms)"}
clocks:
  drift: uniform(-200ppm, 200ppm)
faults:
  - {kind: crash, up: "exponential(mean=3s)", down: "exponential(mean=300ms)"}
