protocol: primary-backup
nodes: 4
duration: 1m
network: lan
timers: auto
clients: 3
params:
  lag: 500ms
seeds: 10
vary:
  protocol:
    cases:
      primary-backup: {protocol: primary-backup, nodes: 4, timers: auto, params: {lag: 500ms}}
      raft: {protocol: raft, nodes: 3, timers: auto, params: null}
