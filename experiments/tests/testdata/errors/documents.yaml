protocol: pingpong
nodes: 2
---
protocol: pingpong
nodes: 2
