package services_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/testkit/mutants"
	"lightcone/sim"
)

// mistaken lists invalid files, with a ^ before each mistake, and words that the error must contain.
var mistaken = map[string][]string{
	"all at once": {`services:
  web:
    ^wrokers: 3
    scale: {min: ^5, max: 2}
    calls: [^dbb, {to: db, probability: ^1.5}, auth]
  auth: {calls: [{to: auth, probability: 0.1}, {to: ^web, timeout: ^5}]}
  db: {time: ^5}
faults: [{kind: slow, service: ^wbe, factor: 2, at: ^1h}]` + asked,
		"nearest is workers", "at most max, 2", "nearest is db", "(web -> auth -> web)", "nearest is web"},
	"parts that do not go together": {`services:
  a: {async: true, calls: [{to: q, times: 2, merge: ^1ms}]}
  q: {messages: {}, effects: ^once, calls: [b]}
  j: {job: {steps: ^1000000000}, calls: [{to: b, on: writes}]}
  b: {}` + asked, "steps that take no time", "released its worker", "on the consumer"},
	"endpoints": {`services:
  a:
    time: ^1ms
    endpoints:
      GET /x.y: {calls: [{to: b, endpoint: ^gte}, {to: c, endpoint: ^get}, ^b]}
      loop: {calls: [{to: ^a, endpoint: loop, times: poisson(mean=2), probability: 0.9}]}
  b: {endpoints: {get: {calls: [{to: c, parallel: ^2}, {to: c, times: ^0}]}}}
  c: {}
duration: 1s
clients: {to: ^a, entries: [^{to: a}, {to: c}, ^{to: c}]}`, `an endpoint of "b": get`, "(a loop -> a loop)", "one of GET /x.y, loop", "a second entry"},
	"remedies": {`services:
  a: {panic: ^50%, rate-limit: ^{burst: 1}, calls: [{to: db, retry: {policy: fixed, base: 1s, avoid: ^true}}, {to: b, retry: {policy: fixed, base: 1s, reselect: ^2}}]}
  b: {outliers: {max: ^1s, ignore-health: ^true}, scale: {policy: kubernetes, max: 2, cool-down: ^1s, tolerance: ^100%}}
  db: {store: true, instances: 2, outliers: ^{}}` + asked, "only one instance has the key", "at least the base, 30s", "Kubernetes has no cool-down"},
	"circles": {`services:
  a: {calls: [^a]}
  b: {instances: 2, calls: [{to: ^b, probability: 0.5, each: true}]}
  c: {calls: [{to: d, on: reads}, {to: c, probability: 0.99}]}
  d: {calls: [{to: c, on: writes, probability: 0.5}]}` + asked, "(a -> a)", "(b -> b)"},
	"calls": {`services:
  a:
    calls:
      - one-of: ^[{to: b, probability: 0.6}, {to: b, probability: 0.6}]
      - {at-once: [b, ^c], ^timeout: 1s}
      - at-once: [{to: ^c}]
      - ^[b, b]
      - ^{timeout: 1s}
      - {to: b, need: ^2, propagate: ^true}
      - {to: b, each: true, need: ^2, timeout: 1s, hedge: ^2s}
      - {to: b, each: true, times: ^2, timeout: ^0s, wait: false, fallback: ^old}
      - {to: b, retry: ^{policy: fixed, base: 0s}}
      - {to: b, retry: {policy: fixed, base: 1s, cap: ^2s}, deadline: ^400d}
      - {to: b, retry: {policy: ^fixd, base: 1s}}
  b: {}` + asked, "add up to 1.2", "unlimited attempts with no backoff"},
	"parts": {`services:
  a: {own: ^0s, split: ^true, reports: ^1s, queue: {target: ^1ms}}
  b: {store: true, instances: 2, balancer: ^random, health: ^{}, queue: ^lifo}
  c: {effects: once, scale: ^{max: 2}, instances: ^3}
  d: {cache: {}, store: ^true, calls: [a], instances: ^1e12}
  e: {messages: {}, calls: [{to: a, timeout: ^1s}], scale: {max: 3, target: ^60}}
  f g.h: {replica: {of: ^a}, errors: ^101%}
  g: ^{job: {steps: 1}}
  ^"": {}` + asked},
	"around": {`services: {a: {}}
nodes: ^3
duration: 1s
checks: [^linearizable]
params: {bug: ^lost}
clients: {count: 1, timeout: 1s, to: ^b, sticky: ^true, tokens: ^true, surges: [{at: 0s, for: 2s, factor: ^0}, {at: ^1s, for: 1s, factor: 2}]}`},
	"faults": {`services: {web: {instances: 2, zones: [east, west]}, db: {}}
faults:
  - {kind: crash, service: web, instance: ^2, at: 1s}
  - {kind: crash, zone: ^eats, at: 1s}
  - {kind: crash, instance: ^0, at: 1s}
  - {kind: crash, service: db, node: ^0, at: 1s}
  - {kind: crash, node: ^leader, at: 1s}
  - {kind: crash, nodes: [^9, web], at: 1s}
  - {kind: heal, service: ^db, at: 1s}
  - ^{kind: crash, at: 1s}
  - {kind: partition, from: [^web/2], to: [db], at: 1s}
  - {kind: partition, from: [west], to: [^web, db], at: 1s}` + asked, "nearest is east"},
	"matrix":      {"services: {a: {instances: 3, zones: [^mars]}}\nnetwork: {matrix: aws}" + asked},
	"no zones":    {"services: {a: ^{}}\nnetwork: {matrix: aws}\ndomains: ^{levels: [{name: zone}]}" + asked},
	"nobody asks": {"^services: {a: {}}", "$.clients"},
	"no services": {"services: ^{}" + asked},
	"a list":      {"services: ^[a, b]" + asked},
	"a protocol":  {"services: {a: {}}\nprotocol: ^kv\nnodes: 1" + asked},
	"no section":  {"protocol: kv\nnodes: 1\nduration: 1s\nclients: {count: 1, timeout: 1s, to: ^a}\nfaults: [{kind: crash, node: 0, zone: ^a, at: 1s}]"},
}

func TestEveryMistakeHasItsCaret(t *testing.T) {
	for name, c := range mistaken {
		t.Run(name, func(t *testing.T) {
			var want, got []string
			for i, line := range strings.Split(c[0], "\n") {
				for ; strings.Contains(line, "^"); line = strings.Replace(line, "^", "", 1) {
					want = append(want, fmt.Sprint(i+1, ":", strings.Index(line, "^")+1))
				}
			}
			_, err := catalog.Read("x.yaml", []byte(strings.ReplaceAll(c[0], "^", "")))
			var problems document.Problems
			require.ErrorAs(t, err, &problems)
			for _, p := range problems {
				got = append(got, fmt.Sprint(p.Line, ":", p.Column))
			}
			require.Equal(t, want, got, "%v", err)
			for _, words := range c[1:] {
				require.ErrorContains(t, err, words)
			}
		})
	}
}

// A file is either rejected with the positions of its mistakes, or runs without a panic.
func FuzzSection(f *testing.F) {
	for _, c := range mistaken {
		mutants.Add(f, strings.ReplaceAll(c[0], "^", ""))
	}
	mutants.Add(f, everyKey)
	mutants.Add(f, zoned+"faults: [{kind: pause, zone: a, every: 1s, for: 100ms}]")
	f.Fuzz(func(t *testing.T, text string) {
		s, err := catalog.Read("x.yaml", []byte(text))
		if err != nil {
			require.ErrorAs(t, err, new(document.Problems))
			return
		}
		if s.Population() > 200 || s.Duration > 100e9 {
			return
		}
		if p, err := s.Plan(1); err == nil { // planning fails if there are too many faults
			p.Config.Limits.Events = 5000
			o, err := p.Execute(scenario.Execution{})
			require.NoError(t, err)
			require.NotEqual(t, sim.Panicked, o.Verdict(), "%v", o.Verdicts)
		}
	})
}
