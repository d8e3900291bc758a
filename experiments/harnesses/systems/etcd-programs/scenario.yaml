about: Is a released etcd linearizable under power failures, kills, pauses and partitions?
programs:
  etcd:
    package: go.etcd.io/etcd/server/v3@v3.7.5
    nodes: 3
    args:
      - --name={node}
      - --listen-peer-urls=http://0.0.0.0:2380
      - --listen-client-urls=http://0.0.0.0:2379
      - --initial-advertise-peer-urls=http://{node}:2380
      - --advertise-client-urls=http://{node}:2379
      - --initial-cluster={join etcd , {node}=http://{node}:2380}
    roles: {leader: became leader at term, follower: became follower at term}
  client:
    package: ./client
    args: ["-endpoints={join etcd , {node}:2379}", -duration=30s]
    client: true
duration: 4m # the run ends sooner, when the client has read from every member
faults:
  - {kind: crash, node: leader, at: 5s, for: 3s}
  - {kind: crash, up: exponential(mean=40s), down: "uniform(100ms, 3s)"}
  - {kind: kill, up: exponential(mean=60s), down: "uniform(100ms, 3s)"}
  - {kind: terminate, up: exponential(mean=60s), down: "uniform(100ms, 3s)"}
  - {kind: pause, up: exponential(mean=60s), down: "uniform(100ms, 3s)"}
  - {kind: partition, up: exponential(mean=15s), down: "uniform(1s, 4s)"}
