question: Why can Paxos never choose two values?
topic: Consensus
algorithm: Paxos
scenario: paxos
steps:
  - at: 25ms
    caption: n0 wants the value A. It first asked for promises to ignore lower ballots. A majority promised and reported no earlier value, so n0 now asks everyone to accept A. Its message to n1 is lost.
    try: Step back with ‹ to follow the promises.
    show: [diagram, nodes]
    expect: [n0 proposed its own value A, n0's message to n1 is lost]
  - at: 38ms
    caption: n0 and n2 have accepted A. They are a majority, so A is chosen. But n0 crashes before n2's reply arrives, and no node knows that a value was chosen.
    try: Compare what n1 and n2 have accepted.
    expect: [n0 crashed]
  - at: 90ms
    caption: n1 wants B, and asks for promises with a higher ballot. Any two majorities overlap, so one promise, n2's, reports A. n1 must then propose A instead of B, and the choice stands.
    try: Drag the time slider back to about 40 ms, select n2 and press Crash. Can n1 choose anything alone?
    expect: [n1 had to propose A instead of its own B, so A is chosen]
