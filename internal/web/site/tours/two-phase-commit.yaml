question: Why does two-phase commit block when the coordinator crashes?
topic: Transactions
algorithm: Two-phase commit
scenario:
  protocol: two-phase-commit
  params: {timeout: 30ms, against: []}
  nodes: 3
  duration: 200ms
  network: {latency: 10ms}
  trace: {level: messages}
steps:
  - at: 15ms
    caption: Three sites must all commit a transaction, or all abort it. In phase one the coordinator, n0, asks for votes. A participant that votes yes gives up its right to abort on its own.
    try: Click n2's vote in the diagram and press Lose message. What does the coordinator decide?
    show: [diagram, nodes]
    expect: [n1 and n2 voted yes and must wait]
  - at: 30ms
    caption: Every vote is yes. In phase two the coordinator logs its decision to commit, and tells the participants.
    try: Set against to [2], so that n2 votes no. One no is enough to abort.
    settings: [params.against]
    expect: [n0 decided to commit because every participant voted yes, n1 and n2 committed]
  - at: 80ms
    from: 0s
    set: ["faults[]={kind: crash, node: 0, at: 15ms, for: 80ms}"]
    caption: This time the coordinator crashes after the participants have voted. They ask each other, but neither knows whether n0 decided to commit or to abort. Either guess could be wrong, so they are blocked.
    try: Select n0 and press Restart. What does it decide?
    expect: [n0 crashed, cannot commit or abort alone]
  - at: 120ms
    from: 0s
    caption: The coordinator restarts, finds no decision in its log, and aborts. The participants learn this when they next ask. All sites agree, but the transaction was blocked for as long as one machine was down.
    try: Move the crash to 25ms, after n0 has sent its decision. Is anyone blocked?
    settings: ["faults[0].at"]
    expect: [n1 and n2 aborted on the decision of the coordinator]
