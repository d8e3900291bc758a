protocol: pingpong
nodes: [2
