programs:
  db:
    package: ./server
    nodes: 3
    args: [follow, db-0]
    first: {args: [lead], init: [{args: [init]}]}
    depends-on: [previous]
    ready: {port: 80}
    roles: {leader: became leader}
  load:
    nodes: 2
    workload:
      http: 80
      put: PUT /keys/{key} {value}
      get: GET /keys/{key}
duration: 12s
