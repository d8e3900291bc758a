question: How far do clocks drift apart, and why does it matter?
topic: Time and order
algorithm: Physical clocks
scenario:
  protocol: idle
  nodes: 2
  duration: 250s
  network: {latency: 10ms}
  faults:
    - {kind: drift, node: 0, ppm: -10000, at: 0s}
    - {kind: drift, node: 1, ppm: 15000, at: 0s}
steps:
  - at: 200s
    from: 0s
    caption: In 1,000 ms of true time, n0's clock counts 990 and n1's counts 1,015. Their difference, the skew, grows by 25 ms each second, and reaches 5 s after 200 s. Real quartz drifts about a thousand times less.
    try: Change n1's drift to 40000 parts per million (ppm). The skew at 200 s doubles.
    show: [overview, diagram]
    settings: ["faults[1].ppm"]
    expect: [up to 6.25s apart]
  - set: [protocol=clocks, "params={interval: 200ms, local-share: 0}", duration=4s, network.latency=40ms]
    caption: Now the nodes exchange messages, which take 40 ms. After about 1.6 s, the skew exceeds that delay. From then on, each message from the fast clock to the slow one seems to arrive before it was sent.
    try: Set the latency to 150ms, which is more than the skew ever gets. No message is misordered.
    settings: [network.latency]
    expect: [up to 100ms apart, arrived before being sent]
  - at: 2080ms
    from: 1800ms
    set: ["clocks={sync: {method: cristian, server: 0, every: 1s}}"]
    caption: With Cristian's algorithm, n1 asks n0 for the time every second, and adds half the round trip. The skew only grows to about 25 ms, so no message is misordered. The clocks agree with each other, but not with true time.
    try: Synchronize every 3s. The skew triples, and messages are misordered again.
    settings: [clocks.sync.every]
    expect: [up to 25., ", 0 of"]
  - at: 2500ms
    from: 0s
    set: [protocol=idle, params=null, faults=null, nodes=4, duration=5s, network.latency=40ms..60ms,
      "clocks={offset: [0s, 250ms, -100ms, 900ms], drift: [0, 1%, -1%, 20%], sync: {method: berkeley, every: 2s, tolerance: 400ms}}"]
    caption: In the Berkeley algorithm, n0 polls all clocks and moves each to their average. The outlier n3 has no say.
    try: Set the tolerance to 2s. n3 now pulls the others ahead.
    show: [overview, diagram]
    settings: [clocks.sync.tolerance]
    expect: [apart]
