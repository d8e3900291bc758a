question: How can nodes order events without a shared clock?
topic: Time and order
scenario:
  protocol: lamport
  params: {interval: 30ms}
  nodes: 3
  duration: 100ms
  network: {latency: 10ms}
steps:
  - at: 37ms
    caption: Each node keeps a counter, its Lamport clock, and adds 1 for each event. A message carries the time of its send. n1 receives a message with time 1, so the receive gets time 2.
    try: Step forward with › and predict each new time.
    expect: [n1 received a message with Lamport time 1 from n2, to 2]
  - at: 52ms
    caption: The receiver takes the larger of its own time and the message's, and adds 1. Here n2 jumps from 1 to 5. So an effect always has a higher time than its cause.
    try: Click the end of the arrow that has just reached n2. The diagram marks its possible causes and effects.
    expect: [n2 received a message with Lamport time 4 from n1, moved from 1 to 5]
  - at: 75ms
    caption: The reverse does not hold. n0's latest event has time 2 and n1's has time 7, yet no chain of messages leads from one to the other. They are concurrent, and Lamport times cannot show that.
    try: Click n0's latest event, and check that n1's latest event is not among its effects.
    expect: [n1 received a message with Lamport time 6 from n2, to 7]
