about: Five servers elect a leader with Raft. What happens if you cut the leader off?
protocol: raft
params: {heartbeat: 100ms, election-min: 300ms, election-max: 600ms}
nodes: 5
duration: 10s
network: {latency: "uniform(10ms, 30ms)"}
trace: {level: messages} # omit timers and disk writes
