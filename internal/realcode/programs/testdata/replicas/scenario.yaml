programs:
  db:
    package: .
    nodes: [a, b, c]
    env: {SELF: "{node}"}
  load:
    workload: {http: 80, put: "PUT /keys/{key} {value}", get: "GET /keys/{key}"}
duration: 8s
