# naive.yaml
about: Can a backup that promotes itself cause split brain?
protocol: primary-backup
params: {failover: naive, ping: 50ms, timeout: 120ms}
nodes: 2
duration: 160ms
network: {latency: "uniform(1ms, 5ms)"}
