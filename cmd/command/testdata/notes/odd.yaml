# More notes than fit on a screen, of several classes.
protocol: kv
nodes: 1
duration: 1s
network: {latency: "exponential(mean=2ms)", duplicate: 0.1, timing: {model: synchronous, delta: 3ms}}
processor: {receive: 2ms, exceptions: [{message: Typo, receive: 1ms}]}
clients: {count: 20, timeout: 1s, workload: {mix: {get: 1}}}
faults: [{kind: pause, node: 0, at: 500ms, for: 1ms}]
