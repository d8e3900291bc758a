package site

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/internal/web/engine"
	"lightcone/sim"
	"lightcone/sim/measure"
)

func ownRun(t *testing.T, source string, sets ...string) engine.Run {
	t.Helper()
	q := engine.Question{Verb: "run", Name: "mine", Source: source, Set: sets, Seed: 1}
	return answerOf[engine.Run](t, engine.Engine{Catalog: builtIn()}, q)
}

func TestBlockDiagramsAndTheirFormulas(t *testing.T) {
	const source = `
protocol: idle
nodes: 4
duration: 100s
faults:
  - {kind: crash, nodes: [0, 1, 2], up: "exponential(mean=9s)", down: 1s}
  - {kind: crash, node: 3, up: "exponential(mean=4s)", down: 1s}
`
	for works, want := range map[string]struct {
		formula string
		drawn   bool
	}{
		"n3":                   {"80 % = 0.8", true},
		"majority(n0, n1, n2)": {"97.2 % = 0.9³ + 3 × 0.9² × (1 − 0.9)", true},
		"kofn(2, n0, n1, n3)":  {"95.4 %", true}, // 0.81 + 2 × 0.09 × 0.8
		"not(n3)":              {"20 %", false},

		"series(n3, db=parallel(n0, n1))":          {"79.2 % = 0.8 × (1 − (1 − 0.9)²)", true},
		"parallel(series(n3, n0), series(n3, n1))": {"79.2 %", true}, // the branches are not independent
	} {
		a := ownRun(t, source, "availability.works="+works).Overview.Availability
		assert.Equal(t, want.formula, a.Formula, works)
		assert.Equal(t, want.drawn, a.Diagram != nil, works)
	}
}

func TestUnfinishedOutageIsALowerBound(t *testing.T) {
	const source = "{protocol: idle, nodes: 2, duration: 10s, faults: [{kind: crash, node: 1, at: 6s}]}"
	r := ownRun(t, source, "availability.works=series(n0, n1)")
	require.Equal(t, "The system was up 60 % of the time, with 1 outage of at least 4s. No check fails.", r.Headline)
	require.NotContains(t, ownRun(t, source).Headline, "all nodes are up")
}

// The Crash button adds a crash without an end. The node's random repairs must not undo it.
func TestCrashOutlastsRandomRepairs(t *testing.T) {
	const (
		end    = sim.Time(365 * 24 * time.Hour)
		crash  = sim.Time(54 * 24 * time.Hour)
		middle = end / 2
	)
	q := engine.Question{
		Verb:   "run",
		Source: sourceOf(t, "series-parallel"),
		Set:    []string{fmt.Sprintf("faults[]={kind: crash, nodes: [3], at: %v}", crash)},
		Seed:   1,
		At:     new(middle),
	}
	view := answerOf[engine.Run](t, engine.Engine{Catalog: builtIn()}, q).Overview.Availability

	n3 := view.Components[3]
	require.Equal(t, "n3", n3.Name)
	lastsToTheEnd := func(s measure.Span) bool { return s.From <= crash && s.To == end }
	assert.True(t, slices.ContainsFunc(n3.Down, lastsToTheEnd), "n3 is not down from its crash to the end")

	// The diagram is series(parallel(n0, n1, n2), kofn(2, n3, n4, n5)). Without n3, it needs both n4 and n5.
	const mttf, mttr = 99.0, 1.0 // of n3, n4 and n5, in hours
	const up = mttf / (mttf + mttr)
	oneOfThree := 1 - math.Pow(1-0.95, 3)
	twoOfThree := up*up*up + 3*up*up*(1-up)
	shareBefore := float64(crash) / float64(end)
	want := oneOfThree * (shareBefore*twoOfThree + (1-shareBefore)*up*up)

	// Nearly all downtime comes from the repairs of n4 and n5. Their number is about Poisson and their lengths are
	// exponential, so each expected repair adds 2 MTTR² to the variance.
	repairs := 2 * time.Duration(end-crash).Hours() / (mttf + mttr)
	standardError := math.Sqrt(repairs*2*mttr*mttr) / time.Duration(end).Hours()

	var percent float64
	_, err := fmt.Sscan(view.Measured, &percent)
	require.NoError(t, err, view.Measured)
	assert.InDelta(t, want, percent/100, 4*standardError)
}

func TestClockViewSeesJumps(t *testing.T) {
	const source = "{protocol: idle, nodes: 2, duration: 10s}"
	for set, skew := range map[string]string{
		"clocks.steps=[{at: 2s, by: 3s, nodes: [1]}, {at: 4s, by: -3s, nodes: [1]}]": "3s",
		"faults=[{kind: wall-step, node: 0, by: -2s, at: 1s}]":                       "2s",
		"faults=[{kind: wall-step, nodes: [0, 1], by: 2s, at: 1s}]":                  "0s",
	} {
		assert.Contains(t, ownRun(t, source, set).Headline, "up to "+skew+" apart", set)
	}
}

func TestIncidentalClocksStayOutOfTheHeadline(t *testing.T) {
	const source = `{protocol: raft, nodes: 3, duration: 1s, clocks: {offset: "uniform(-1s, 1s)"}}`
	require.NotContains(t, ownRun(t, source).Headline, "clocks")
	require.Contains(t, ownRun(t, source, "clocks.skew-limit=3s").Headline, "did not reach 3s")
}

func TestThinnedDelaysKeepTheSlowestMessage(t *testing.T) {
	const source = `
protocol: detector
params: {algorithm: timeout, pairs: star, interval: 1ms, timeout: 1s}
nodes: 2
duration: 3s
network: {latency: 10ms, fifo: true, timing: {model: synchronous, delta: 20ms}}
faults: [{kind: pause, node: 0, at: 100ms, for: 50ms}]
`
	timing := ownRun(t, source).Overview.Timing
	require.True(t, timing.Delays.Thinned)
	// The first message to arrive during the pause waits for all of it, or up to one interval less.
	require.Regexp(t, `took (60|59[.\d]*)ms\. \d+ messages missed the bound`, timing.Says)

	timing = ownRun(t, source, "faults=null", "duration=5ms").Overview.Timing
	require.Contains(t, timing.Says, "took at least")
}
