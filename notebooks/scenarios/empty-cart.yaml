# A customer adds a book to her cart, and then reads the cart three times. The write is slow to reach n1, and with
# R = W = 1 nobody waits for it.
name: empty-cart
about: Why is my cart empty again?
protocol: quorum
params: {replicas: 3, read: 1, write: 1, repair: false}
nodes: 3
duration: 200ms
network:
  latency: 5ms
clients:
  count: 1
  timeout: 100ms
  workload: {loop: none}
  requests:
    - {at: 5ms, operation: put, to: 0, key: cart, value: empty}
    - {at: 30ms, operation: put, to: 0, key: cart, value: book}
    - {at: 50ms, operation: get, to: 2, key: cart}
    - {at: 70ms, operation: get, to: 1, key: cart}
    - {at: 100ms, operation: get, to: 1, key: cart}
faults:
  - {kind: disturb, from: [0], to: [1], one-way: true, at: 33ms, for: 4ms, delay: 55ms}
checks: [read-your-writes]
