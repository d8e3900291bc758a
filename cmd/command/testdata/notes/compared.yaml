# The rows "lost writes" and "stale reads" of a comparison count notes.
nodes: 3
duration: 4s
protocol: quorum
clients: {count: 3, timeout: 200ms, workload: {loop: closed}}
faults: [{isolate: 0, at: 1s, for: 2s}]
seeds: 2
vary:
  store:
    cases:
      weak: {params: {read: 1, write: 1}}
      strict: {params: {read: 2, write: 2}}
