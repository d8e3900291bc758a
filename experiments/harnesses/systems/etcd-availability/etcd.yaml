name: etcd-availability
about: How available is real etcd, compared with the majority formula and the built-in Raft?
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
    package: ../etcd-programs/client
    args:
      - -max-backoff=2m # gRPC's default
      - -endpoints={join etcd , {node}:2379}
      - -duration=149s
      - -operations=put
      - -rate=10
      - -workers=50
      - -timeout=500ms
      - -recovery=0
    request-timeout: 500ms
    client: true
network: {latency: 1ms}
disk: {latency: 2ms}
duration: 150s
faults:
  - {kind: crash, up: exponential(mean=30s), down: exponential(mean=10s)}
availability: {}

seeds: 8
vary:
  setup:
    cases:
      3 servers: {}
      5 servers: {programs.etcd.nodes: 5}
      3 servers, client reconnects within 100 ms: {"programs.client.args[0]": -max-backoff=100ms}
      3 servers, no pre-vote: {programs.etcd.env.ETCD_PRE_VOTE: false}
      3 servers, half the election timeout: {programs.etcd.env.ETCD_ELECTION_TIMEOUT: 500}
metrics: [availability_by_time, availability_by_requests]
