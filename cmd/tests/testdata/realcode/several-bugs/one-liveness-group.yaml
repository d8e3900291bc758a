programs:
  db: {package: ./kv, nodes: [a, b, c], env: {SELF: "{node}", MODE: quit, WHY: either}}
  load: {workload: {http: 80, put: "PUT /kv/{key}/{value}", get: "GET /kv/{key}/"}}
duration: 8s
faults:
  - {kind: kill, node: c, up: "uniform(1s, 2s)", down: 100ms}
