# Five replicas fail independently, and each is up 90 % of the time. A write needs W of them.
name: write-quorum
about: How available are writes that need W of 5 replicas?
protocol: quorum
params: {replicas: 5, read: 1, write: 3}
nodes: 5
duration: 10m
warm-up: 10s
faults:
  - {kind: crash, up: exponential(mean=9s), down: exponential(mean=1s)}
availability: {}

seeds: 30
vary:
  # With W = 1, outages are too rare for runs of this length.
  params.write: [2, 3, 4, 5]
metrics: [availability_by_time]
expect:
  # write is the value that the sweep varies. 0.9 is up / (up + down). Change it along with the fault.
  - {metric: availability_by_time, value: "kofn(write, nodes, 0.9)"}
plot:
  - {name: availability, title: Availability of writes, x: params.write, y: availability_by_time, y-label: availability (%)}
