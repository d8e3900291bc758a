# etcd's rules for this upgrade: start from 3.6.11 or later, and replace one member at a time.
about: Is etcd linearizable during a rolling upgrade from 3.6 to 3.7, with other faults at the same time?
programs:
  etcd:
    package: go.etcd.io/etcd/server/v3@v3.6.18
    versions: {next: {package: go.etcd.io/etcd/server/v3@v3.7.5}}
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
    args: ["-endpoints={join etcd , {node}:2379}", -duration=35s, -storage-version=3.7.0]
    client: true
duration: 4m # the run ends sooner, when every member serves from converted storage
faults:
  - {kind: upgrade, nodes: [etcd], version: next, at: 10s, stagger: 8s, grace: 5s}
  - {kind: crash, up: exponential(mean=60s), down: "uniform(100ms, 3s)"}
  - {kind: pause, up: exponential(mean=90s), down: "uniform(100ms, 3s)"}
  - {kind: partition, up: exponential(mean=25s), down: "uniform(1s, 4s)"}
