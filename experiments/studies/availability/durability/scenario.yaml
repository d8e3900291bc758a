# One year of three replicas on disks that last 1000 hours and take a day to rebuild. Data is lost when all three are
# down at once. Real disks last a thousand times longer, which would make losses too rare to observe.
name: durability
study: durability
about: How long does replicated data survive when failed disks are rebuilt, and where should replicas be placed?
protocol: idle
nodes: 3
duration: 8760h
faults:
  - {kind: crash, up: "exponential(mean=1000h)", down: "exponential(mean=24h)"}
trace: {level: faults, events: 3000}
