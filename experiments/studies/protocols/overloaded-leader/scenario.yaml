# A write costs the leader 2 ms, so it can serve 500 a second. The load is 100 a second, except for a surge from 1 s to 3 s.
# The metric terms covers the whole run, and throughput covers the last two seconds.
name: overloaded-leader
about: At which load does a Raft leader lose its followers, and does the cluster recover when the load drops?
protocol: raft
params: {window: 1, max-batch: 10000}
nodes: 3
duration: 10s
warm-up: 8s
processor: {receive: 1ms, send: 1ms}
clients:
  count: 10
  timeout: 500ms
  sticky: true
  repeat: true
  retry: {policy: fixed, base: 20ms, attempts: 3}
  trace: "time,rps\n0,100\n1,700\n3,100"
  workload: {mix: {put: 1}, keys: {count: 1000}}
checks: [election safety, leader completeness, state machine safety]

seeds: 7
full: {seeds: 100}
vary:
  retries:
    cases:
      three attempts: {}
      no limit: {clients.retry.attempts: null}
  surge: # writes per second
    cases:
      300: {clients.trace: "time,rps\n0,100\n1,300\n3,100"}
      400: {clients.trace: "time,rps\n0,100\n1,400\n3,100"}
      500: {clients.trace: "time,rps\n0,100\n1,500\n3,100"}
      600: {clients.trace: "time,rps\n0,100\n1,600\n3,100"}
      700: {clients.trace: "time,rps\n0,100\n1,700\n3,100"}
      800: {clients.trace: "time,rps\n0,100\n1,800\n3,100"}
metrics: [terms, throughput]
expect:
  # Below its capacity, the first leader stays.
  - {metric: terms, statistic: median, where: {surge: 300}, at-most: 1}
  - {metric: terms, statistic: median, where: {surge: 400}, at-most: 1}
  - {metric: terms, statistic: median, where: {surge: 500}, at-most: 1}
  # The surge of 2 s leaves a backlog. Elections are due once it is longer than the longest election timeout, 0.3 s,
  # which is from 575 a second.
  - {metric: terms, statistic: median, where: {surge: 600}, at-least: 2}
  - {metric: terms, statistic: median, where: {surge: 700}, at-least: 2}
  - {metric: terms, statistic: median, where: {surge: 800}, at-least: 2}
  - {metric: throughput, where: {retries: three attempts}, value: 100, within: 5%}
  # A backlog that is longer than the clients' timeout renews itself.
  - {metric: throughput, statistic: median, where: {retries: no limit}, value: "2 * (surge * 0.002 - 1) > 0.5 ? 0 : 100", within: 5%}
plot:
  - {name: elections, title: Terms in a run with a surge, x: surge, x-label: load during the surge (writes/s), y: terms, by: retries, kind: lines, log: none}
  - {name: recovery, title: Throughput five seconds after the surge, x: surge, x-label: load during the surge (writes/s), y: throughput, by: retries, kind: lines, log: none}
