about: Message counts for a request with its replies, between checkpoints
protocol: pbft
params: {replicas: 4}
nodes: 5
seeds: 5 # fewer runs could agree by chance
vary:
  replicas:
    cases:
      "4": {}
      "10": {nodes: 11, params.replicas: 10, params.f: 3}
      "13": {nodes: 14, params.replicas: 13, params.f: 4}
      "7": {nodes: 8, params.replicas: 7, params.f: 2}
expect:
  - {metric: messages, value: 2*replicas^2 - replicas + 1}
  - {metric: message delays, value: 5}
