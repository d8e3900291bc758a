duration: 30s
availability: {}
services: {api: {instances: 1, time: 1ms, calls: [{to: db, timeout: 50ms}]}, db: {instances: 1, time: 1ms}}
clients: {timeout: 100ms, workload: {loop: open, rate: 100/s, arrivals: constant}}
faults:
  - {kind: isolate, service: db, at: 5s}
