question: How does a backup take over without losing a write?
topic: Replication
algorithm: Primary-backup with a view service
scenario:
  protocol: primary-backup
  params: {replication: sync, strict: false, ping: 50ms, timeout: 200ms, phase: aligned}
  nodes: 4
  duration: 2s
  network: {latency: 10ms}
  clients:
    count: 1
    timeout: 300ms
    workload: {loop: none}
    requests: [{at: 400ms, to: 1, operation: put, key: x, value: A}]
  availability: {}
  trace: {level: messages}
steps:
  - at: 500ms
    from: 380ms
    caption: The primary, n1, acknowledges x=A only when both backups have it. No backup may promote itself. The view service, n0, names the one primary of each numbered view.
    try: Select n1 and press Crash. The new primary already has x=A.
    show: [overview, diagram, log]
    expect: [the write x=A succeeded, no outage]
  - at: 1400ms
    from: 550ms
    set:
      - "faults=[{kind: crash, node: 1, at: 600ms}]"
      - "clients.requests[]={at: 1300ms, to: 2, operation: get, key: x}"
    caption: n1 crashes. After 200 ms of silence, n0 makes the backups promise to reject the old view, and promotes n2. A read still returns A. The price is an outage, most of which is spent waiting for the timeout.
    try: Set the timeout to 400ms. The outage grows by 200 ms.
    settings: [params.timeout]
    expect: [returned A, 1 outage]
  - at: 1400ms
    from: 550ms
    set: ["faults=[{kind: partition, from: [1], to: [0, 2, 3], at: 600ms}]"]
    caption: This time n1 is only cut off, and does not know that n2 has replaced it. That is safe. To acknowledge a write, n1 needs its backups, or n0's consent to go on without them.
    try: Select n1 and press Write. The old primary cannot acknowledge it.
    expect: [returned A]
  - at: 1400ms
    from: 550ms
    set: ["faults=[{kind: ask, node: 1, operation: transfer, peers: [2], at: 600ms}]"]
    caption: For maintenance, an operator requests a switchover to n2. The primary stops taking writes, and hands over once n2 has its whole log. Nobody waits for a timeout, so the outage is much shorter.
    try: Set the timeout to 400ms. This outage stays the same.
    settings: [params.timeout]
    expect: [returned A, 1 outage]
  - at: 1700ms
    from: 550ms
    set:
      - "faults=[{kind: crash, nodes: [2, 3], at: 600ms}]"
      - "clients.requests[1]={at: 1300ms, to: 1, operation: put, key: x, value: B}"
    caption: Both backups crash, and n1 goes on alone. It acknowledges x=B, which now exists on only one disk. Strict mode gives up availability to avoid that risk.
    try: Set strict to true. The write is not acknowledged, and the outage lasts to the end of the run.
    settings: [params.strict]
    expect: [the write x=B succeeded]
