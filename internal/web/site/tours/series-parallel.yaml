question: How available are components in series and in parallel?
topic: Availability
algorithm: Reliability block diagrams
scenario:
  protocol: idle
  nodes: 3
  duration: 8760h
  faults: [{kind: crash, up: "exponential(mean=90h)", down: "exponential(mean=10h)"}]
  availability: {works: "series(n0, n1, n2)", probes: 0.0003/s}
  trace: {level: faults}
steps:
  - caption: On average, each component runs for 90 hours and takes 10 to repair, so it is up 90 % of the time. In series, the system needs all three. Their availabilities multiply, and the system is worse than any one of them.
    try: Repair faster, with exponential(mean=1h). The formula rises to 96.74 %.
    show: [overview, diagram]
    settings: ["faults[0].down"]
    expect: [The formula gives 72.9 %]
  - set: ["availability.works=parallel(n0, n1, n2)"]
    caption: The same failures hit components in parallel. The system is down only while all three are, so their unavailabilities multiply. Such outages are rare, and one year measures them only roughly.
    try: Require a majority, with kofn(2, n0, n1, n2). The formula falls to 97.2 %.
    settings: [availability.works]
    expect: [The formula gives 99.9 %]
  - set: ["availability.works=series(n0, parallel(n1, n2))"]
    caption: Real systems mix both. Here n0 is a load balancer in front of two replicas. The pair is up 99 % of the time, but n0 is a single point of failure, so the system stays below 90 % in the long run. A single year can be luckier.
    try: Simulate ten years, 87600h. The confidence interval narrows around the formula's value.
    settings: [duration]
    expect: [The formula gives 89.1 %]
