# Three replicas, variable message delays, and one client that reads and writes one key through random servers. With
# small quorums, a read can miss the preceding write. The study runs every combination of R and W.
name: quorum-staleness
study: quorum-staleness
about: How do the read and write quorum sizes R and W affect staleness, latency and availability?
protocol: quorum
params: {replicas: 3, read: 1, write: 1, repair: false}
nodes: 3
duration: 5s
network:
  latency: exponential(mean=5ms)
clients:
  count: 1
  timeout: 2s
  workload:
    think: 1ms
    keys: {count: 1}
    mix: {get: 1, put: 1}
