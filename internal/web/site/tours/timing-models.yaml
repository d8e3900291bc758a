question: When can a timeout tell a crashed node from a slow network?
topic: Time and order
algorithm: Timeout failure detector
scenario:
  protocol: detector
  params: {algorithm: timeout, pairs: star, interval: 100ms, timeout: 210ms, phase: aligned}
  nodes: 2
  duration: 10s
  network:
    latency: exponential(mean=150ms)
    timing: {model: synchronous, delta: 100ms}
steps:
  - at: 3s
    from: 2400ms
    caption: n1 sends a heartbeat every 100 ms. A synchronous network delivers each message within a known bound Δ, here 100 ms. So heartbeats arrive at most 200 ms apart, and n0's timeout of 210 ms is never wrong.
    try: Set the timeout to 150ms. Now n0 suspects n1, although n1 is running.
    show: [overview, diagram]
    settings: [params.timeout]
    expect: [The slowest message took 100ms.]
  - at: 6s
    from: 3s
    set: ["network.timing={model: partially-synchronous, delta: 100ms, gst: 5s}"]
    caption: In a partially synchronous network, the bound holds only after a global stabilization time (GST), which the nodes do not know. The same timeout is wrong at first, but never after GST + Δ. Raft and Paxos rely on this for progress.
    try: Move GST to 8s. The false suspicions go on for longer, but they still stop.
    settings: [network.timing.gst]
    expect: [falsely suspected, last at 5.0]
  - at: 5500ms
    from: 3s
    set: ["network.timing={model: asynchronous, starved: {share: 0.3, for: 700ms}}"]
    caption: An asynchronous network delivers every message eventually, with no bound. Here it sometimes holds all messages for a while. To n0, that silence looks exactly like a crash, so no timeout is always right.
    try: Set the timeout to 500ms. False suspicions become rarer, but they remain.
    settings: [params.timeout]
    expect: [falsely suspected]
  - at: 9500ms
    from: 8s
    set: ["network.timing={model: synchronous, delta: 100ms}", "faults[]={kind: stop, node: 1, at: 9050ms}"]
    caption: Now n1 really crashes, and the network is synchronous again. n0 sees the same silence as before, but here the bound rules out a slow network. Its suspicion is right, and comes at most Δ plus the timeout after the crash.
    try: Set the timeout to 500ms. n0 is still never wrong, but it notices the crash later.
    settings: [params.timeout]
    expect: [n1 crashed, n0 suspected n1]
