question: How can you tell that two events are concurrent?
topic: Time and order
scenario:
  protocol: vector
  params: {interval: 30ms}
  nodes: 3
  duration: 100ms
  network: {latency: 10ms}
steps:
  - at: 37ms
    caption: A vector clock has one counter per node, and says how many events of each node are known. n1's vector [0 1 1] covers no event of n0, one of its own, and one of n2.
    try: Step forward with › and predict n1's next vector.
    expect: ["n1 received a message with vector [0 0 1] from n2", "to [0 1 1]"]
  - at: 52ms
    caption: The receiver takes the maximum of each counter, and adds 1 to its own. n2 now knows of n0's first event, although n0 has sent it nothing. The news came through n1.
    try: Click the arrow from n0 to n1 and press Lose message. What does n2 know then?
    expect: ["moved from [0 0 1] to [1 3 2]"]
  - at: 75ms
    caption: n0 is at [2 0 0] and n1 at [1 4 3]. Each is ahead of the other in some counter, so neither event happened before the other. They are concurrent.
    try: Press Play, and find the moment at which n0 learns of n1's events.
    expect: ["to [1 4 3]"]
