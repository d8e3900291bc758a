question: How does a cluster end up with two primaries?
topic: Replication
algorithm: Primary-backup with naive failover
scenario:
  protocol: primary-backup
  params: {failover: naive, ping: 50ms, timeout: 200ms, phase: aligned}
  nodes: 2
  duration: 1500ms
  network: {latency: 10ms}
  clients:
    count: 1
    timeout: 300ms
    workload: {loop: none}
    requests: [{at: 400ms, to: 0, operation: put, key: x, value: A}]
  trace: {level: messages}
steps:
  - at: 480ms
    from: 300ms
    caption: The primary, n0, copies the write x=A to its backup, n1, before it responds. The failover rule is naive. If the backup hears no heartbeat for 200 ms, it takes over.
    try: Select n0 and press Crash. After a real crash, the rule works.
    show: [diagram, log]
    expect: [the write x=A succeeded]
  - at: 800ms
    from: 350ms
    set: ["faults[]={kind: partition, from: [0], to: [1], at: 500ms}"]
    caption: The link between the servers fails. Neither can tell a failed link from a crashed peer, so n1 takes over while n0 carries on alone. This is split brain.
    try: Select n0 and press Write, then do the same for n1. Their logs now differ.
    expect: [n0 and n1 each believe they are primary]
  - at: 1150ms
    from: 350ms
    set:
      - "clients.requests[]={at: 900ms, to: 1, operation: put, key: x, value: B}"
      - "clients.requests[]={at: 1050ms, to: 0, operation: get, key: x}"
    caption: Both primaries serve the client. n1 acknowledges x=B, and afterward n0 answers a read with the old value A. Raft avoids this by requiring a majority, which only one side of a partition can have.
    try: Select n0 and press Write, then press Heal. What happens to that acknowledged write?
    expect: ["returned A, which is stale", this is split brain]
