about: Does a released NATS JetStream cluster keep every acknowledged message?
programs:
  nats:
    package: github.com/nats-io/nats-server/v2@v2.14.10
    nodes: 3
    args:
      - --config=nats.conf
      - --name={node}
      - --cluster_name=example
      - --cluster=nats://0.0.0.0:6222
      - --routes={join nats , nats://{node}:6222}
    files: # by default, NATS syncs only every two minutes, so a power failure loses acknowledged messages
      nats.conf: "jetstream {store_dir: /data, sync_interval: always}"
    roles: {leader: new stream leader for, follower: Server is ready}
  client:
    package: ./client
    args: ["-servers={join nats , nats://{node}:4222}", -duration=30s]
    client: true
duration: 4m # the run ends sooner, when the client has read everything back
faults:
  - {kind: crash, node: leader, at: 8s, for: 3s}
  - {kind: crash, up: exponential(mean=60s), down: "uniform(100ms, 3s)"}
  - {kind: kill, up: exponential(mean=60s), down: "uniform(100ms, 3s)"}
  - {kind: terminate, up: exponential(mean=60s), down: "uniform(100ms, 3s)"}
  - {kind: pause, up: exponential(mean=60s), down: "uniform(100ms, 3s)"}
  - {kind: partition, up: exponential(mean=20s), down: "uniform(1s, 4s)"}
