about: "Deadlock detection: each process waits for the next, so n0's probe follows the wait-for edges and returns to n0"
protocol: deadlock-detection
params: {whom: next, service: 1s, patience: 55ms, load: {script: [{node: 0, at: 5ms}, {node: 1, at: 40ms}, {node: 2, at: 42ms}]}}
nodes: 3
duration: 94ms
network: {latency: 7ms, fifo: true}
trace: {width: 1000}
checks: [no phantom deadlock, every cycle is found, a deadlock is found] # it ends before the others probe
