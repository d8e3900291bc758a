question: How can nodes order events without a shared clock?
topic: Time and order
algorithm: Lamport clocks
scenario:
  protocol: lamport
  params:
    execution:
      events: [a b c, d e f, g h i]
      messages: [g -> d, a -> e, f -> h, i -> c]
  nodes: 3
  duration: 100ms
steps:
  - at: 40ms
    caption: Each node keeps a counter, its Lamport clock, and adds 1 for each event. A message carries the time of its send. n2 sends at g, with time 1, so n1's receive d gets time 2.
    try: Step forward with ›, and check each time against that rule.
    show: [diagram, nodes]
    expect: [n1 received a message with Lamport time 1 from n2, to 2]
  - at: 70ms
    caption: The receiver takes the larger of its own time and the message's, and adds 1. The message from f carries 4, so n2 jumps from 1 to 5 at h. An effect always has a higher time than its cause.
    try: Click the event h. The diagram marks its possible causes and effects.
    expect: [n2 received a message with Lamport time 4 from n1, moved from 1 to 5]
  - at: 70ms
    caption: The reverse does not hold. b has time 2 and f has time 4, yet no chain of messages leads from one to the other. They are concurrent, and Lamport times cannot show that.
    try: Click the event b, and check that f is not among its effects.
    expect: [Lamport time 4 from n1]
