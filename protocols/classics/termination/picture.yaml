about: "Termination detection: a token sums the messages sent minus received, and receivers color it black; a white token with sum 0 proves termination"
protocol: termination-detection
params: {jobs: 2, job: 20ms}
nodes: 3
duration: 110ms
network: {latency: 10ms}
trace: {width: 1100}
