question: Which failures can a broadcast survive?
topic: Failure models
scenario:
  protocol: generals
  params: {m: 0, start: 5ms, round: 30ms}
  nodes: 4
  duration: 80ms
  network: {latency: 10ms}
steps:
  - at: 35ms
    from: 0s
    caption: "n0 broadcasts. The promise: all honest nodes that are up end with the same message, which is n0's if n0 is one of them. With once, only n0 sends. With flood, each node relays what is new to it. With vote, the nodes compare what they heard within 30 ms, and take the majority. Only vote excuses a node that has restarted."
    try: Predict whether the promise holds in each cell. The page then shows that run. The next steps explain the faults.
    show: [diagram, nodes]
    table:
      columns:
        - {name: once, set: [protocol=reliable-broadcast, "params={bug: best-effort, load: {script: [{node: 0, at: 5ms}]}}"]}
        - {name: flood, set: [protocol=reliable-broadcast, "params={load: {script: [{node: 0, at: 5ms}]}}"]}
        - {name: vote, set: [params.m=1]}
      rows:
        - {name: n0 stops after one send, set: ["faults=[{kind: crash, node: 0, at: 4ms, effect: 1}]"]}
        - {name: n0 omits all sends, set: ["faults=[{kind: omit-send, node: 0, p: 1, at: 0s}]"]}
        - {name: n3 is down meanwhile, set: ["faults=[{kind: crash, node: 3, at: 12ms, for: 18ms}]"]}
        - {name: n0 is two-faced, set: ["faults=[{kind: lie, node: 0, how: twofaced, at: 0s}]"]}
        - {name: n0 is 40 ms late, set: ["faults=[{kind: disturb, from: [0], one-way: true, delay: 40ms, at: 0s}]"]}
  - at: 35ms
    from: 0s
    set: ["faults=[{kind: crash, node: 0, at: 4ms, effect: 1}]"]
    caption: "Crash-stop: a node halts for good. n0 broadcasts the order attack, and a node that hears nothing within 30 ms assumes retreat. n0 crashes after its first send, so the others disagree."
    try: Set m to 1. That gives vote, in which each node relays what it heard, and takes the majority. Predict what they decide.
    settings: [params.m]
    expect: ["n1 obeys attack, n2 obeys retreat"]
  - at: 65ms
    from: 0s
    set: [params.m=1, "faults=[{kind: omit-send, node: 0, peers: [3], p: 1, at: 0s}]"]
    caption: "Omission: a node keeps running, but loses some messages. n0's order never reaches n3. From now on the nodes relay, so n3 hears attack from n1 and n2, and follows the majority."
    try: Set peers to [2, 3]. The nodes still agree, but not on the order that n0 gave.
    settings: ["faults[0].peers"]
    expect: [No check fails]
  - at: 30ms
    from: 0s
    set: ["faults=[{kind: crash, node: 3, at: 20ms, for: 5ms}]"]
    caption: "Crash-recovery: a node restarts without its memory. n3 had the order, but wrote nothing to disk, so it has nothing to relay. It is up again, yet it still counts as the one faulty node that m = 1 allows."
    try: Select n2 and press Crash. Only one node is down then. Does n1 still attack?
    expect: [No check fails]
  - at: 65ms
    from: 0s
    set: ["faults=[{kind: lie, node: 2, how: corrupt, at: 0s}]"]
    caption: "Byzantine: a node may send anything. n2 claims that the order was retreat. n1 and n3 each hear attack twice, and outvote the liar."
    try: Set nodes to 3. Now n1 cannot tell who lies. Without signatures, one liar takes four nodes.
    settings: [nodes]
    expect: [No check fails]
  - at: 65ms
    from: 0s
    set: ["faults=[{kind: disturb, from: [0], to: [3], one-way: true, delay: 40ms, at: 0s}]"]
    caption: Every step so far assumed a bound on delay, the round of 30 ms. Here no node is faulty, but the order reaches n3 too late, which looks like an omission. Without a bound, any number of messages can be late.
    try: Break the broadcast. Click the arrow from n0 to n2, and press Delay message.
    expect: [No check fails]
