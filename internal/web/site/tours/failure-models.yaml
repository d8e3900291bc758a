question: Which failures can a broadcast survive?
topic: Failure models
algorithm: Byzantine generals
violation: The promise is broken
scenario:
  protocol: generals
  params: {m: 0, start: 5ms, round: 30ms}
  nodes: 4
  duration: 80ms
  network: {latency: 20ms}
steps:
  - at: 35ms
    from: 0s
    caption: "n0 broadcasts the order attack. A node that hears nothing within a round of 30 ms assumes retreat. The promise: all nodes that are not faulty end with the same order, which is n0's unless n0 is faulty. A failure model says what a faulty node may do."
    try: Step back with ‹ to see each node receive the order.
    show: [diagram, nodes]
    expect: [No check fails]
  - at: 35ms
    from: 0s
    set: ["faults=[{kind: crash, node: 0, at: 4ms, effect: 1}]"]
    caption: "Crash-stop: a faulty node halts for good. n0 crashes after its first send. n1 attacks while n2 retreats, which breaks the promise."
    try: Set m to 1, and press Play. To tolerate m faulty nodes, each node relays what it heard for m more rounds, and takes the majority.
    settings: [params.m]
    expect: ["n1 obeys attack, n2 obeys retreat"]
  - at: 65ms
    from: 0s
    set: [params.m=1, "faults=[{kind: omit-send, node: 0, peers: [3], p: 1, at: 0s}]"]
    caption: "Omission: a faulty node loses some of its messages. A crash is the case in which it loses all. n0's order never reaches n3. From now on the nodes vote, so n3 follows n1 and n2."
    try: Set peers to [2, 3]. All three retreat. The promise holds, because n0 is faulty.
    settings: ["faults[0].peers"]
    expect: [No check fails]
  - at: 33ms
    from: 0s
    set: ["faults=[{kind: crash, node: 3, at: 27ms, for: 4ms}]"]
    caption: "Crash-recovery: a faulty node restarts without its memory. n3 had the order, but now has nothing to relay. It is up again, yet it still counts as the one faulty node that this vote tolerates."
    try: Select n2 and press Crash. Only one node is down then, but two are faulty. Does n1 still attack?
    expect: [No check fails]
  - at: 65ms
    from: 0s
    set: ["faults=[{kind: lie, node: 2, how: corrupt, at: 0s}]"]
    caption: "Byzantine: a faulty node may send anything or nothing, which includes all the earlier faults. n2 claims that the order was retreat. n1 and n3 each hear attack twice, and outvote the liar."
    try: Set nodes to 3. Now n1 cannot tell who lies. Without signatures, one liar takes four nodes.
    settings: [nodes]
    expect: [No check fails]
  - at: 65ms
    from: 0s
    set: ["faults=[{kind: disturb, from: [0], to: [3], one-way: true, delay: 20ms, at: 0s}]"]
    caption: "Late messages: so far, every message arrived within its round. Here the order reaches n3 too late. That looks like an omission, but no node is faulty, and any number of messages can be late."
    try: Break the promise. Click the arrow from n0 to n2, and press Delay message.
    expect: [No check fails]
  - at: 65ms
    from: 0s
    set: [faults=null]
    caption: "Three algorithms promise the same: the nodes that are not faulty agree, on n0's message unless n0 is faulty. With once, only n0 sends. With flood, each node relays what is new to it. Neither has a timeout. With vote, which you have seen, a round ends after 30 ms."
    try: Predict whether the promise holds in each cell. The diagram then shows that run.
    show: [diagram]
    expect: [No check fails]
    table:
      columns:
        - {name: once, set: [protocol=reliable-broadcast, "params={bug: best-effort, load: {script: [{node: 0, at: 5ms}]}}"]}
        - {name: flood, set: [protocol=reliable-broadcast, "params={load: {script: [{node: 0, at: 5ms}]}}"]}
        - {name: vote, set: [params.m=1]}
      rows:
        - {name: n0 stops after one send, set: ["faults=[{kind: crash, node: 0, at: 4ms, effect: 1}]"]}
        - {name: n0 omits its send to n3, set: ["faults=[{kind: omit-send, node: 0, peers: [3], p: 1, at: 0s}]"]}
        - {name: n0 restarts after one send, set: ["faults=[{kind: crash, node: 0, at: 4ms, effect: 1}, {kind: recover, node: 0, at: 15ms}]"]}
        - {name: n0 lies to some nodes, set: ["faults=[{kind: lie, node: 0, how: twofaced, at: 0s}]"]}
        - {name: n0's messages are late, set: ["faults=[{kind: disturb, from: [0], one-way: true, delay: 20ms, at: 0s}]"]}
