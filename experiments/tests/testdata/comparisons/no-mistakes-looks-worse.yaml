protocol: detector
params: {timeout: 350ms}
nodes: 2
duration: 10m
network: {latency: 1ms, loss: 1%}
seeds: 30
vary: {network.loss: [1%, 2%, 5%, 10%]}
metrics: [mistakes, mistake_recurrence, mistake_duration, query_accuracy]
