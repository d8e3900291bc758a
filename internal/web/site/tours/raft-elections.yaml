question: How do five servers agree on a leader?
topic: Consensus
algorithm: Raft leader election
seed: 2
scenario:
  protocol: raft
  params: {heartbeat: 100ms, election-min: 300ms, election-max: 600ms}
  nodes: 5
  duration: 4s
  network: {latency: "uniform(10ms, 30ms)"}
  trace: {level: messages}
steps:
  - at: 250ms
    from: 0s
    caption: In Raft, every server starts as a follower and sets a random election timer, here between 300 and 600 ms. The first timer to fire starts an election, and with it a new term. A term is a numbered period with at most one leader.
    try: Find the server whose timer has the least time left. Then press Play.
    show: [ring, nodes]
  - at: 450ms
    from: 310ms
    caption: n0's timer fired first. It became a candidate for term 1 and asked the others to vote. Each server votes once per term, so only one candidate can get a majority. n0 got it, and now sends heartbeats that reset the others' timers.
    try: Enter another seed at the top. The timers change, and often the winner too.
    show: [diagram, ring]
    expect: [n0 became leader (term 1)]
  - at: 1600ms
    from: 970ms
    set: ["faults[]={kind: partition, from: [0], to: [1, 2, 3, 4], at: 1s}"]
    caption: A partition cuts n0 off. Its heartbeats are lost, so the others time out and elect n4 for term 2. There are now two leaders, but in different terms, and only n4 has a majority.
    try: Select n4 and press Cut off. The three remaining servers are still a majority. Do they elect a leader?
    expect: [n4 became leader (term 2), n0 still believes it is leader (term 1)]
  - at: 2300ms
    from: 800ms
    set: ["faults[]={kind: heal, at: 2s}"]
    caption: The partition heals. Every message carries its sender's term, and a server that sees a higher term becomes a follower. So n0 steps down.
    try: Select n1 and press Crash. Does losing a follower cause an election?
    expect: [n0 stepped down to follower (term 2)]
  - at: 3600ms
    from: 2300ms
    set: ["faults[]={kind: crash, nodes: [2, 3, 4], at: 2600ms}", duration=6s]
    caption: Three servers crash, including the leader. The other two keep starting elections, but two votes of five never win. Raft stops rather than risk two leaders in one term.
    try: Select n2 and press Restart, to bring back a majority.
    expect: [there is no majority]
  - at: 1720ms
    from: 1590ms
    set: ["faults=[{kind: crash, node: 0, at: 1250ms}]", duration=4s]
    caption: In this new run the leader crashes, and two timers fire almost together. n1 and n3 get two votes each, so term 2 has no leader. This is a split vote. Each server then waits for a new random time, which makes a second tie unlikely.
    try: Press Play. The next timer to fire starts term 3, and that election has a winner.
    expect: ["n1 and n3 are candidates for term 2, and compete for its votes"]
