name: kv
programs:
  db:
    package: ./server
    env: {FORMAT: 1}
    roles: {leader: became leader}
    versions:
      v2: {env: {FORMAT: 2}}
  load: {package: ./load, client: true, request-timeout: 500ms}
duration: 10s
faults:
  - {kind: crash, up: exponential(mean=2s), down: exponential(mean=200ms)}
  - {kind: kill, up: exponential(mean=2s), down: exponential(mean=200ms)}
  - {kind: terminate, up: exponential(mean=2s), down: exponential(mean=200ms)}
  - {kind: upgrade, version: v2, up: exponential(mean=4s)}
