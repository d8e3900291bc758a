about: Is etcd linearizable for the built-in client? With "serializable":true in the get, its reads can be stale.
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
    ready: {port: 2379, http: /readyz}
  client:
    workload:
      http: 2379
      put: POST /v3/kv/put {"key":"{key64}","value":"{value64}"}
      get: POST /v3/kv/range {"key":"{key64}"}
      value: {json: kvs.0.value, base64: true}
duration: 40s
disk: {file-system: ext4}
