programs:
  db: {package: ./kv, nodes: [a, b, c], env: {SELF: "{node}", MODE: "quit"}}
  load: {workload: {http: 80, put: "PUT /kv/{key}/{value}", get: "GET /kv/{key}/"}}
duration: 8s
faults:
  - {kind: kill, node: c, at: 1s, for: 100ms}
  - {kind: kill, node: a, up: "exponential(mean=4s)", down: 100ms}
