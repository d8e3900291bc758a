question: What happens to a write when the leader is cut off?
topic: Consensus
algorithm: Raft log replication
seed: 2
scenario:
  protocol: raft
  params: {heartbeat: 100ms, election-min: 300ms, election-max: 600ms}
  nodes: 5
  duration: 4s
  network: {latency: "uniform(10ms, 30ms)"}
  clients: {count: 1, timeout: 500ms, workload: {loop: none}}
  trace: {level: messages}
steps:
  - at: 900ms
    from: 600ms
    set: ["clients.requests[]={at: 700ms, to: 0, operation: put, key: x, value: A}"]
    caption: A client writes x=A. The Raft leader, n0, appends the write to its log and copies it to the followers. Once a majority has the entry, it is committed and the client gets its response. Each entry shows its term, a numbered period with at most one leader. Entry 1 is a no-op, an empty entry that each new leader adds to commit any earlier ones.
    try: Select a follower and press Write. It redirects the client to the leader.
    show: [diagram, log]
    expect: [the write x=A succeeded]
  - at: 1450ms
    from: 600ms
    set: ["faults[]={kind: partition, from: [0], to: [1, 2, 3, 4], at: 1s}"]
    caption: A partition cuts n0 off from the other servers, which elect n4 for term 2. n4 has x=A, as every later leader must. n0 has not heard of the election.
    try: Select n4 and press Read. The committed write has survived.
    expect: [n4 became leader (term 2), n0 still believes it is leader]
  - at: 2100ms
    from: 600ms
    set: ["clients.requests[]={at: 1500ms, to: 0, operation: put, key: x, value: B}"]
    caption: The client can still reach the old leader, and sends it x=B. n0 appends the entry to its log, but cannot copy it to a majority. The entry stays uncommitted, and the client times out.
    try: Select n4 and press Write. The majority side still works.
    expect: [the write x=B timed out, cannot commit without a majority]
  - at: 2500ms
    from: 600ms
    set: ["faults[]={kind: heal, at: 2200ms}"]
    caption: The partition heals. n0 learns of term 2 and steps down, and n4's log overwrites the entry x=B. That is safe, because no client was ever told that x=B succeeded.
    try: Drag the time slider back and forth, and watch entry 3 in n0's log.
    expect: [n0 overwrote its uncommitted entry 3 (x=B)]
  - at: 2800ms
    from: 1400ms
    set: ["clients.requests[]={at: 2600ms, to: 4, operation: get, key: x}"]
    caption: A read returns A. The acknowledged write survived, and the unacknowledged one left no trace. A write that times out may also take effect, so a client must be ready for both.
    try: Select n1 and n2 and press Crash. Then select n4 and press Write. Now crash n3 too, and write to n4 again. Two of five are no majority.
    expect: [the read of x returned A]
