# Four generals, one of them a traitor: n0 orders an attack, and n2 tells everybody the opposite. The others still
# agree. The study tries 3 to 10 generals with up to three traitors, and every strategy of one traitor among three and
# four generals.
name: byzantine-thresholds
study: byzantine-thresholds
about: How many traitors can n generals tolerate, with oral messages and with signed messages?
protocol: generals
params: {m: 1, order: attack, start: 10ms, round: 30ms}
nodes: 4
network:
  latency: uniform(4ms, 14ms)
faults:
  - {kind: lie, at: 0s, node: 2, how: corrupt}
