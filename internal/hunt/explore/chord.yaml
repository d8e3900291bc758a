about: An ideal Chord ring that nothing disturbs
protocol: chord
params: {bits: 6, ids: [8, 21, 32, 42], joiners: 0, period: 1s}
nodes: 4
duration: 50ms
network: {latency: 10ms}
checks: [the ring becomes ideal]
