programs:
  db: {package: ./two-bugs}
duration: 1s
faults:
  - {kind: crash, node: db, up: "exponential(mean=1s)", down: 10ms}
