question: How can you tell that two events are concurrent?
topic: Time and order
algorithm: Vector clocks
scenario:
  protocol: vector
  params:
    execution:
      events: [a b c, d e f, g h i]
      messages: [g -> d, a -> e, f -> h, i -> c]
  nodes: 3
  duration: 100ms
steps:
  - at: 40ms
    caption: A vector clock has one counter per node, and says how many events of each node are known. The vector of d, [0 1 1], covers no event of n0, one of n1, and one of n2.
    try: Step forward with › and explain how n1 gets its next vector.
    show: [diagram, nodes]
    expect: ["n1 received a message with vector [0 0 1] from n2", "to [0 1 1]"]
  - at: 70ms
    caption: The receiver takes the maximum of each counter, and adds 1 to its own. So [0 0 1] and [1 3 1] give [1 3 2] at h. n2 now knows of a, although n0 has sent it nothing.
    try: Click the arrow from a to e and press Lose message. What does n2 know then?
    expect: ["moved from [0 0 1] to [1 3 2]"]
  - at: 70ms
    caption: b has [2 0 0] and f has [1 3 1]. Each is ahead of the other in some counter, so neither event happened before the other. They are concurrent.
    try: Press Play, and find the event at which n0 learns of f.
    expect: ["vector [1 3 1] from n1"]
