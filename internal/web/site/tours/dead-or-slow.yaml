question: Why is a slow dependency worse than a dead one?
topic: Overload
algorithm: Timeouts and bulkheads
scenario: dead-or-slow
steps:
  - set: [duration=30s, warm-up=null, vary=null, seeds=null, full=null, metrics=null, plot=null, expect=null, "faults=[{kind: crash, service: reviews, at: 5s}]"]
    caption: A shop with 10 workers calls a reviews service for 30 % of its pages. At 5 s, reviews crashes. The calls fail at once, so the shop serves those pages without reviews, and no operation fails.
    try: Find the degraded responses in the timeline.
    show: [timeline]
    expect: [100 % of, degraded]
  - set: ["faults=[{kind: slow, service: reviews, factor: 50, at: 5s}]"]
    caption: Now reviews stays up, but becomes 50 times slower. Each call holds one of the shop's workers for about a second, so all 10 are soon waiting. The shop rejects most requests, even those that need no reviews.
    try: Give the shop 80 workers. About 30 calls wait on average, and 80 workers cover the peaks too. No operation fails, but pages with reviews stay slow.
    settings: [services.shop.workers]
    show: [graph, timeline]
    expect: [40 % of, "most surfaced at shop, which was waiting for its calls"]
  - set: ["services.shop.calls[reviews].limit=4", "services.shop.calls[reviews].timeout=20s"]
    caption: A bulkhead lets at most 4 workers wait for reviews. Further calls fail at once, as if reviews were dead, and the other 6 workers keep the shop open. The timeline shows that almost no operation fails.
    try: Clear the limit, and set the timeout to 200ms instead. More operations fail than with the bulkhead.
    settings: ["services.shop.calls[0].limit", "services.shop.calls[0].timeout"]
    expect: ["99.9", degraded]
