question: Why did I read an old value after my write succeeded?
topic: Replication
algorithm: Read and write quorums
scenario:
  protocol: quorum
  params: {replicas: 3, read: 1, write: 2, repair: false, hand-off: 0s, sync-every: 0s, timeout: 100ms}
  nodes: 3
  duration: 500ms
  network: {latency: 10ms}
  clients:
    count: 1
    timeout: 1s
    workload: {loop: none}
    requests: [{at: 10ms, to: 0, operation: put, key: x, value: A}]
  trace: {level: messages}
steps:
  - at: 70ms
    from: 0s
    caption: N = 3 replicas store the key x. A write goes to all three, and succeeds when W = 2 of them have it. A read waits for R = 1.
    try: Select any replica and press Read. All three have A.
    show: [diagram, nodes]
    expect: ["2 of 3 replicas, W=2", the write x=A succeeded]
  - at: 160ms
    from: 0s
    set:
      - "faults[]={kind: partition, from: [2], to: [0, 1], at: 80ms, for: 90ms}"
      - "clients.requests[]={at: 100ms, to: 0, operation: put, key: x, value: B}"
    caption: n2 is cut off for a moment, and misses the write x=B. The write still succeeds, because n0 and n1 have it.
    try: Compare the value of x on the three replicas.
    expect: [the write x=B after hearing from n0 and n1, the write x=B succeeded]
  - at: 260ms
    from: 0s
    set: ["clients.requests[]={at: 200ms, to: 2, operation: get, key: x}"]
    caption: The network has healed, but n2 still has A. With R = 1, n2 answers a read alone, and the client gets a stale value. R + W = 3 is not more than N, so a read can miss every replica that has the write.
    try: Select n0 and press Read. The result depends on which replica you ask.
    expect: ["only n2 (1 of 3 replicas, R=1)", "returned A, which is stale"]
  - at: 260ms
    from: 0s
    set: [params.read=2]
    caption: This is the same run with R = 2. Now R + W > N, so any two replicas include one that has the write. n2 also hears from n1, and returns the newer value, B. The read takes one more round trip.
    try: Set write to 1 and read to 3. Is the read still fresh?
    settings: [params.write, params.read]
    expect: ["n1 and n2 (2 of 3 replicas, R=2)", the read of x returned B]
  - at: 340ms
    from: 0s
    set: ["faults[0].for=null"]
    caption: The price is availability. If the partition lasts, n2 cannot reach a second replica, and the read fails instead of returning a stale value.
    try: Select n0 and press Read. The side with two replicas still works.
    expect: [n2 gave up on a read of x]
