protocol: pingpong
nodes: 2
duration: 10s
network: {loss: 10%}
