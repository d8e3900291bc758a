package services_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/services/findings"
)

// together runs the given services for 4 s at 20 operations per second.
func together(t *testing.T, list string, sets ...string) *scenario.Outcome {
	t.Helper()
	return run(t, read(t, "services: {"+list+"}"+asked, sets...), scenario.Execution{})
}

func valueOf(o *scenario.Outcome, measure string) float64 {
	return o.Measures[slices.IndexFunc(o.Measures, func(m result.Measure) bool { return m.Name == measure })].Value
}

func TestAStaleReadIsSeenWhicheverWayTheWriteWent(t *testing.T) {
	const rest = "]}, c: {cache: {}, calls: [db]}, q: {messages: {}, calls: [db]}, db: {store: true}, other: {store: true}, r: {replica: {of: db, lag: 1m}}"
	for calls, want := range map[string]float64{
		"{to: c, on: reads}, {to: q, on: writes}":               0.5,
		"{to: c, on: reads}, {to: db, on: writes, wait: false}": 0.5,
		"other, {to: r, on: reads}, {to: db, on: writes}":       0.5,
		"other, c":                  0.5,
		"c, other":                  0.5,
		"other, db":                 0,
		"other, {to: c, on: reads}": 0,
	} {
		o := together(t, "a: {calls: ["+calls+rest, "clients.workload=null", `clients.trace="time,operation,key\n1s,get,x\n2s,put,x\n3s,get,x\n"`)
		require.Equal(t, want, valueOf(o, "stale reads"), calls)
	}
}

func TestPartsTogether(t *testing.T) {
	const (
		oneDown = "{kind: crash, node: b/0, at: 0s}"
		twoDown = "{kind: crash, nodes: [b/0, b/1], at: 0s}"
		partial = "a: {calls: [{to: b, each: true, need: 2, fallback: partial}]}, b: {instances: 3, time: 1ms}"
		grows   = "scale: {max: 4, target: 0.001, every: 900ms}"
	)
	for name, c := range map[string]struct {
		list, fault, measure string
		want                 float64
	}{
		"a queue holds back only its own calls": {"a: {async: true, calls: [b]}, b: {workers: 9, time: 100ms}, q: {messages: {}, calls: [a]}", "", "latency, maximum", 104},
		"health checks make no quorum smaller":  {"a: {calls: [{to: b, each: true, need: 2}]}, b: {instances: 3, health: {every: 100ms}}", twoDown, "availability", 0},
		"no fallback for what is not needed":    {partial, oneDown, "degraded answers", 0},
		"a fallback for what is":                {partial, twoDown, "degraded answers", 1},
		"spare instances have no own load":      {"a: {}, b: {own: 100ms, scale: {max: 9}}", "", "b: arrivals", 10},
		"new instances have":                    {"a: {}, b: {own: 100ms, time: 1ms, " + grows + "}", "", "b: arrivals", 40},
		"work is split among new instances":     {"a: {calls: [{to: b, each: true}]}, b: {split: true, time: 20ms, " + grows + "}", "", "b: working", 5},
		"a caller that is back knows them":      {"a: {calls: [{to: b, each: true}]}, b: {time: 1ms, " + grows + "}", "{kind: crash, node: a, at: 950ms, for: 10ms}", "b: arrivals", 80},
		"refusals are no good answers":          {"a: {queue: 0, time: 220ms}", "", findings.GoodMedianName, 222},
	} {
		t.Run(name, func(t *testing.T) {
			require.InDelta(t, c.want, valueOf(together(t, c.list, "warm-up=1001ms", "faults=["+c.fault+"]"), c.measure), 0.02*c.want)
		})
	}
}

func TestFindingsOfPartsTogether(t *testing.T) {
	for _, c := range []struct{ list, faults, says string }{
		{"a: {instances: 5, zones: [x, y], scale: {min: 4, max: 20, every: 1s}}", "{kind: crash, zone: x, at: 1500ms}", `Sequence of events \(2 faults.*: at 1.5 s a/0 crashes \(and 1 more\).*scales from 4 to 6`},
		{"a: {}", "{kind: pause, node: a, at: 1s, for: 1s}, {kind: crash, node: a, at: 1100ms, for: 100ms}", `(earlier levels|after a resumes)\.`},
		{"a: {queue: 0, time: 220ms}", "", `the median took 2 ms, .* successful responses alone, those times are 222 ms`},
	} {
		require.Regexp(t, c.says, strings.Join(together(t, c.list, "faults=["+c.faults+"]").Account.Findings, " "))
	}
}

func TestOfManyInstancesThoseInTroubleHaveLanes(t *testing.T) {
	s := read(t, one, "services.a.instances=200", "availability={}", "faults=[{kind: crash, node: a/177, at: 1s, for: 1s}]")
	files, err := run(t, s, scenario.Execution{Record: true}).ResultFiles()
	require.NoError(t, err)
	lanes := string(files[slices.IndexFunc(files, func(f result.File) bool { return f.Name == "lanes.svg" })].Data)
	require.Contains(t, lanes, "a/177")
	require.NotContains(t, lanes, "a/176")
}
