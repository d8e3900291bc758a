package tests

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/tier"
	"lightcone/models/fault"
	"lightcone/sim"
)

// The oracle of these tests is superposition: each fault holds during its own period, whatever other faults do. A node is down
// while any crash holds, and otherwise paused while any pause holds.

const (
	pairTick  = 100 * time.Millisecond
	pairTicks = 190
	pairNode  = 2 // with seed 1, this is Raft's first leader
)

// A period lasts from one tick to another.
type period struct{ from, to int }

func (p period) has(tick int) bool { return p.from <= tick && tick < p.to }

func ticksText(ticks int) string { return (time.Duration(ticks) * pairTick).String() }

var pairShapes = []struct {
	name          string
	first, second period
}{
	{"nested", period{100, 170}, period{120, 140}},
	{"staggered", period{100, 140}, period{120, 170}},
	{"touching", period{100, 130}, period{130, 170}},
	{"touching in reverse", period{130, 170}, period{100, 130}},
	{"identical", period{100, 150}, period{100, 150}},
}

// The ways in which a scenario can cause a fault.
const (
	atTime    = "at"
	periodic  = "every"
	atRandom  = "up"
	fromLog   = "trace"
	onRole    = "role"
	ofADomain = "domain"
)

// severities has a value for each key that sets the strength of a fault. A kind gets those that it takes.
var severities = map[string]any{"p": 1, "factor": 2, "work": "1ms", "ppm": 500, "how": "silent", "loss": 1}

// A pairedFault is one of the two faults of a case.
type pairedFault struct {
	form   fault.Form
	source string
	period period
}

func (f pairedFault) takes(key string) bool { return slices.Contains(f.form.Takes, key) }

// held returns the period in which the fault must hold.
func (f pairedFault) held() period {
	if !f.takes("for") {
		return period{f.period.from, pairTicks}
	}
	return f.period
}

// entry returns the fault as an entry of faults. A constant time to failure takes the same code path as a random one.
func (f pairedFault) entry() map[string]any {
	entry := map[string]any{"kind": f.form.Name}
	for key, value := range severities {
		if f.takes(key) {
			entry[key] = value
		}
	}
	if f.takes("to") {
		entry["from"] = []int{pairNode}
		entry["to"] = []int{0, 1}
	} else if f.source != fromLog {
		entry["node"] = pairNode
	}

	start, length := "at", "for"
	switch f.source {
	case fromLog:
		entry["trace"] = fmt.Sprintf("node,from,to\n%d,%s,%s\n", pairNode, ticksText(f.period.from), ticksText(f.period.to))
		return entry
	case atRandom:
		start, length = "up", "down"
	case periodic:
		entry["every"] = "1h"
	case onRole:
		entry["node"] = "leader"
	}
	entry[start] = ticksText(f.period.from)
	if f.takes("for") {
		entry[length] = ticksText(f.period.to - f.period.from)
	}
	return entry
}

// lastingForms returns the kinds of fault that last, without those that only real programs or services accept.
func lastingForms() []fault.Form {
	return slices.DeleteFunc(fault.Forms(), func(f fault.Form) bool {
		lasts := slices.Contains(f.Takes, "for") || f.Name == fault.Stop.String()
		return !lasts || f.NeedsProgram() || f.Name == fault.Errors.String()
	})
}

// sourcesOf returns the ways in which a scenario can cause a kind of fault on pairNode.
func sourcesOf(form fault.Form) []string {
	var sources []string
	for _, key := range []string{atTime, periodic, atRandom, fromLog} {
		if slices.Contains(form.Takes, key) {
			sources = append(sources, key)
		}
	}
	if !slices.Contains(form.Takes, "to") {
		sources = append(sources, onRole)
	}
	if form.Name == "crash" || form.Name == "pause" { // a domain hits the other nodes too, which adds to a count of other faults
		sources = append(sources, ofADomain)
	}
	return sources
}

// nodeState is what holds in the middle of a tick.
type nodeState struct {
	IsDown   bool
	IsPaused bool
	Others   int // the number of cuts and impairments
}

// faultTimeline is an observer that records the state of pairNode at each tick.
type faultTimeline struct {
	states  []nodeState
	current nodeState
	picks   []sim.Event // of the faults on a role

	resumedAt sim.Time
	sent      [pairTicks]bool // another node received a message of pairNode
	received  [pairTicks]bool
}

func (l *faultTimeline) advanceTo(now sim.Time) {
	for len(l.states) < pairTicks && sim.Time(time.Duration(len(l.states))*pairTick+pairTick/2) < now {
		l.states = append(l.states, l.current)
	}
}

func (l *faultTimeline) Observe(e *sim.Event) {
	l.advanceTo(e.Time)
	if _, isPick := e.Action().(sim.Picked); isPick {
		l.picks = append(l.picks, *e)
	}
	switch {
	case e.Kind == sim.CutMade || e.Impairment.Starts():
		l.current.Others++
	case e.Kind == sim.CutHealed || e.Impairment.Ends():
		l.current.Others--
	case e.Kind == sim.Resumed:
		l.resumedAt = e.Time
	case e.Kind == sim.Deliver && e.From != e.To && e.Time != l.resumedAt: // a resumed node handles what arrived earlier
		tick := min(int(time.Duration(e.Time)/pairTick), pairTicks-1)
		l.sent[tick] = l.sent[tick] || e.From == pairNode
		l.received[tick] = l.received[tick] || e.To == pairNode
	}
	if e.Node != pairNode {
		return
	}
	switch e.Kind {
	case sim.Crashed, sim.Recovered:
		l.current.IsDown = e.Kind == sim.Crashed
		l.current.IsPaused = false
	case sim.Paused, sim.Resumed:
		l.current.IsPaused = e.Kind == sim.Paused
	}
}

// runFaults returns the timeline of a run with some faults, or nil if a role had moved to another node when its fault was due.
func runFaults(t *testing.T, faults []pairedFault) *faultTimeline {
	t.Helper()
	doc := map[string]any{"protocol": "lamport", "params": map[string]any{"interval": "100ms"}, "nodes": 3, "duration": ticksText(pairTicks)}
	var entries, levels []any
	var roleTimes []sim.Time
	for _, f := range faults {
		if f.source == ofADomain {
			name := []string{"zone", "rack"}[len(levels)]
			length := ticksText(f.period.to - f.period.from)
			levels = append(levels, map[string]any{"name": name, "kind": f.form.Name, "up": ticksText(f.period.from), "down": length})
			doc["domains"] = map[string]any{"levels": levels, "spread": slices.Repeat([]int{1}, len(levels))}
			continue
		}
		entries = append(entries, f.entry())
		doc["faults"] = entries
		if f.source == onRole {
			doc["protocol"] = "raft"
			delete(doc, "params")
			roleTimes = append(roleTimes, sim.Time(time.Duration(f.period.from)*pairTick))
		}
	}
	text, err := json.Marshal(doc)
	require.NoError(t, err)

	plan := notedPlan(t, string(text))
	timeline := &faultTimeline{}
	plan.Config.Properties = nil // a violation would end the run, and a lost disk may cause one
	plan.Config.Observers = append(plan.Config.Observers, timeline)
	o, err := plan.Execute(scenario.Execution{Lean: true})
	require.NoError(t, err)
	require.Equal(t, plan.Config.Until, o.Result.Now, "%s: %v", text, o.Result.Err)
	timeline.advanceTo(sim.Never)

	slices.Sort(roleTimes)
	isAsPlanned := func(e sim.Event, at sim.Time) bool { return e.Time == at && e.Node == pairNode }
	if !slices.EqualFunc(timeline.picks, roleTimes, isAsPlanned) {
		return nil
	}
	return timeline
}

// An effect is what a kind of fault does when it is alone.
type effect struct {
	nodeState
	mutes, deafens bool
}

// effectOf measures the effect of a kind of fault, so that a new kind needs no row here.
func effectOf(t *testing.T, form fault.Form) effect {
	f := pairedFault{form, atTime, period{100, 150}}
	alone := runFaults(t, []pairedFault{f})
	inside := f.period.from + 1
	e := effect{
		nodeState: alone.states[inside],
		mutes:     !slices.Contains(alone.sent[inside:f.period.to], true),
		deafens:   !slices.Contains(alone.received[inside:f.period.to], true),
	}
	require.NotZero(t, e.nodeState, "%s alone does nothing", form.Name)
	return e
}

// mismatch returns the first difference between a timeline and the superposition of the faults, or "".
func (l *faultTimeline) mismatch(faults []pairedFault, effects map[string]effect) string {
	for tick, got := range l.states {
		var want nodeState
		for _, f := range faults {
			if !f.held().has(tick) {
				continue
			}
			e := effects[f.form.Name]
			want.IsDown = want.IsDown || e.IsDown
			want.IsPaused = want.IsPaused || e.IsPaused
			want.Others += e.Others

			// Messages in flight arrive in the first tick. A node that restarts into a pause sends its first messages too.
			isSettled := tick > f.period.from && !e.IsPaused
			if isSettled && (e.mutes && l.sent[tick] || e.deafens && l.received[tick]) {
				return fmt.Sprintf("at %s, a message got through %s", ticksText(tick), f.form.Name)
			}
		}
		want.IsPaused = want.IsPaused && !want.IsDown
		if got != want {
			return fmt.Sprintf("at %s, got %+v, want %+v", ticksText(tick), got, want)
		}
	}
	return ""
}

// faultPairs returns each kind of fault together with itself, with a crash and with a pause, from all sources and in all shapes.
func faultPairs() (pairs [][]pairedFault) {
	forms := lastingForms()
	isBasic := func(f fault.Form) bool { return f.Name == "crash" || f.Name == "pause" }
	for _, first := range forms {
		for _, second := range forms {
			if first.Name != second.Name && !isBasic(first) && !isBasic(second) {
				continue
			}
			for _, firstSource := range sourcesOf(first) {
				for _, secondSource := range sourcesOf(second) {
					for _, shape := range pairShapes {
						pairs = append(pairs, []pairedFault{{first, firstSource, shape.first}, {second, secondSource, shape.second}})
					}
				}
			}
		}
	}
	return pairs
}

// wrongPairs runs every stride-th pair, and returns those whose faults do not last as they were told to. Link faults that share
// a name are meant to end together, so no pair shares one.
func wrongPairs(t *testing.T, stride int) (wrong []string) {
	effects := map[string]effect{}
	pairs := faultPairs()
	tried, judged := 0, 0
	for i := tier.Offset() % stride; i < len(pairs); i += stride {
		var names []string
		for _, f := range pairs[i] {
			if _, isKnown := effects[f.form.Name]; !isKnown {
				effects[f.form.Name] = effectOf(t, f.form)
			}
			names = append(names, fmt.Sprintf("%s by %s in %v", f.form.Name, f.source, f.period))
		}
		tried++
		timeline := runFaults(t, pairs[i])
		if timeline == nil {
			continue
		}
		judged++
		if mismatch := timeline.mismatch(pairs[i], effects); mismatch != "" {
			wrong = append(wrong, strings.Join(names, " and ")+": "+mismatch)
		}
	}
	t.Logf("%d pairs, %d judged, %d wrong", tried, judged, len(wrong))
	require.Greater(t, judged, tried/2, "the role has moved in most pairs")
	return wrong
}

func TestFaultPairRelations(t *testing.T) {
	t.Parallel()
	require.Empty(t, wrongPairs(t, tier.Size(307, 23, 1)))
}
