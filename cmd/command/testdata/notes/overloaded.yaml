# A service gets ten times its capacity.
services:
  db: {workers: 1, time: 100ms}
clients: {timeout: 200ms, workload: {loop: open, rate: 100/s}}
duration: 4s
