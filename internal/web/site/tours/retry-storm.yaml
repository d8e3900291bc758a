question: How can a 3-second stall take a service down for good?
topic: Overload
algorithm: Retries and load shedding
scenario:
  services:
    api: {workers: 1, time: exponential(mean=10ms), queue: 10000}
  clients:
    count: 1
    timeout: 500ms
    retry: {policy: fixed, base: 0ms, attempts: 4}
    workload: {loop: open, rate: 70/s}
  network: {latency: 1ms}
  duration: 30s
steps:
  - caption: A service can handle 100 requests per second, and gets 70. Clients wait 500 ms for a response, and make up to four attempts. On a normal day, every operation succeeds.
    try: Raise the rate to 110/s. Most operations then fail.
    settings: [clients.workload.rate]
    show: [timeline]
    expect: [100 % of]
  - set: ["faults[]={kind: pause, service: api, at: 5s, for: 3s}"]
    caption: The service stalls for 3 s, and never recovers. Its queue is now so long that each request times out before it is served, so the work is wasted and the client retries. Four attempts each make 280 requests per second, and the queue keeps growing.
    try: Lower the rate to 20/s, so that even four attempts fit.
    settings: [clients.workload.rate]
    expect: [17 % of, not recovered, retries add to the load on api]
  - set: ["clients.retry={policy: full-jitter, base: 100ms, cap: 1s, attempts: 4}"]
    caption: Exponential backoff with jitter does not help here. It delays the retries, but new users keep arriving and each still makes four attempts.
    try: "Set retry to {policy: none}. Does the service recover now?"
    settings: [clients.retry]
    expect: [17 % of, not recovered]
  - set: [services.api.queue=20]
    caption: A short queue ends the storm. With at most 20 requests waiting, the service rejects the excess at once, and serves the rest before they time out. It recovers a few seconds after the stall.
    try: Raise queue until the storm returns. How does that length relate to the timeout?
    settings: [services.api.queue]
    expect: [91.9 % of]
