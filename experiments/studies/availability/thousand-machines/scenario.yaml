# One week of a thousand machines that each fail once a year and restart a minute later. The study counts failures over
# many days, and tries other failure models.
name: thousand-machines
study: thousand-machines
about: How many failures per day does a cluster of a thousand machines have?
protocol: idle
nodes: 1000
duration: 168h
faults:
  - {kind: crash, up: "exponential(mean=8760h)", down: constant(1m)}
trace: {level: faults, events: 3000}
