protocol: pingpong
nodes: 1
params:
  round: 3
  retry: 100
checks: [all rounds complet]
