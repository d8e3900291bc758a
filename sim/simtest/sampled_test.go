package simtest

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// checkedTimes returns a property that lists the times at which the latest run has checked it.
func checkedTimes(times *[]sim.Time) sim.Property {
	return sim.Property{Name: "listed", Fresh: func() func(sim.View) error {
		*times = nil
		return func(v sim.View) error {
			*times = append(*times, v.Now())
			return nil
		}
	}}
}

// runCalm makes the run of calmSeed, in which one node has a timeout at each step.
func runCalm(t *testing.T, p sim.Property) *attempt {
	h, err := newHunter(rereaders(p), HuntOptions{})
	require.NoError(t, err)
	a, err := h.execute(h.trialOf(calmSeed), watch{})
	require.NoError(t, err)
	require.Greater(t, a.res.Stats.Timeouts, uint64(3*denseSteps))
	return a
}

func TestOnlySampledChecksAreSkipped(t *testing.T) {
	var times []sim.Time
	p := checkedTimes(&times)
	whole := runCalm(t, p)
	steps := float64(whole.res.Stats.Timeouts)
	require.GreaterOrEqual(t, float64(len(times)), steps)
	require.Empty(t, whole.told.Caveats)

	p.Sampled = true
	sampled := runCalm(t, p)
	expected := denseSteps * (1 + math.Log(steps/denseSteps)) // the sum of min(1, denseSteps/n)
	require.InDelta(t, expected, len(times), 4*math.Sqrt(expected))
	require.Equal(t, sampled.res.Now, times[len(times)-1])
	require.Contains(t, sampled.told.Caveats[0].Text, `"listed" is Sampled`)
	require.Equal(t, whole.res.Digest, sampled.res.Digest)
	require.Equal(t, whole.res.Events, sampled.res.Events)
}

func TestSampledPropertySeesTheLastState(t *testing.T) {
	last := runCalm(t, invariant(func(sim.View) bool { return true })).res.Stats.Timeouts
	p := invariant(func(v sim.View) bool { return v.Stats().Timeouts < last })
	require.NotContains(t, runCalm(t, p).failure(), "Sampled")

	p.Sampled = true
	a := runCalm(t, p)
	require.True(t, a.failed())
	require.Contains(t, a.failure(), "is Sampled, so it was not checked after every step")
}

func TestReproSkipsTheSameChecksAsItsSeed(t *testing.T) {
	var times []sim.Time
	p := checkedTimes(&times)
	p.Sampled = true
	cfg := segmentedLogs(-1)
	cfg.Properties = []sim.Property{p}
	h, err := newHunter(cfg, segmentedOptions)
	require.NoError(t, err)

	trial := h.trialOf(calmSeed + 1) // a long run with faults
	live, err := h.execute(trial, watch{})
	require.NoError(t, err)
	require.NotEmpty(t, live.faults)
	require.NotEmpty(t, live.told.Caveats)
	ofSeed := times

	trial.Edited = true
	trial.Faults = live.faults
	trial.Until = live.end
	_, err = h.execute(trial, watch{})
	require.NoError(t, err)
	require.Equal(t, slices.Compact(ofSeed), slices.Compact(times))
}

// The checks that a failure summary creates share nothing with the hunt, like those of a world outside any hunt.
func TestOutsideAHuntOnlyPilotRunsSkipChecks(t *testing.T) {
	const steps = 4 * denseSteps
	for _, isPilot := range []bool{false, true} {
		var times []sim.Time
		p := checkedTimes(&times)
		p.Sampled = true
		w, err := sim.New(rereaders(withSampling([]sim.Property{p}, isPilot)...))
		require.NoError(t, err)
		w.Steps(steps)
		w.Close()
		require.Equal(t, isPilot, len(times) < steps)
	}
}

func TestPilotRunStopsCheckingInvariants(t *testing.T) {
	var checked, ran uint64
	safe := invariant(func(v sim.View) bool {
		checked = v.Events()
		return true
	})
	late := invariant(func(v sim.View) bool {
		ran = v.Events()
		return ran > maxPilotChecks+1000
	})
	late.Name = "late"
	late.Mode = sim.Eventually
	_, err := newHunter(rereaders(safe, late), HuntOptions{})
	require.NoError(t, err)
	require.Greater(t, ran, uint64(maxPilotChecks))
	require.EqualValues(t, maxPilotChecks, checked)
}

// The messages and timers of a segmentedLog.
type (
	Entries struct {
		From   int
		Values [8]string
		Count  int
	}
	Length struct{ N int }

	fillEntry struct {
		index int
		value string
	}
)

// segmentedLog is a leader on n0 that appends an entry every 10 ms, and followers that copy its log. The first entry of a
// follower's second segment is visible for one step before it is filled in.
type segmentedLog struct {
	segment int
	log     []string
	next    [3]int
}

func (n *segmentedLog) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.After(10*time.Millisecond, "append")
	}
}

func (n *segmentedLog) Timeout(env *sim.Env, tag any) {
	if fill, ok := tag.(fillEntry); ok {
		n.log[fill.index] = fill.value
		return
	}
	n.log = append(n.log, "set x "+strconv.Itoa(len(n.log)))
	for _, follower := range env.Peers() {
		m := Entries{From: n.next[follower]}
		m.Count = copy(m.Values[:], n.log[m.From:])
		env.Send(follower, m)
	}
	env.After(10*time.Millisecond, tag)
}

func (n *segmentedLog) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Entries:
		for i, value := range m.Values[:m.Count] {
			if m.From+i != len(n.log) {
				continue
			}
			if len(n.log) == n.segment { // the bug
				env.After(0, fillEntry{len(n.log), value})
				value = ""
			}
			n.log = append(n.log, value)
		}
		env.Send(from, Length{len(n.log)})
	case Length:
		n.next[from] = m.N
	}
}

// logsArePrefixes reads every log after every step.
func logsArePrefixes(v sim.View) error {
	leader := v.Process(0).(*segmentedLog)
	for id := sim.NodeID(1); id < 3; id++ {
		follower, up := v.Process(id).(*segmentedLog)
		if !up {
			continue
		}
		for i, value := range follower.log {
			if value != leader.log[i] {
				return fmt.Errorf("%v has %q at index %d", id, value, i)
			}
		}
	}
	return nil
}

var segmentedOptions = HuntOptions{NeverCrash: []sim.NodeID{0}}

func segmentedLogs(segment int) sim.Config {
	return sim.Config{
		Nodes:      3,
		New:        func(sim.NodeID) sim.Process { return &segmentedLog{segment: segment} },
		Properties: []sim.Property{{Name: "prefixes", Check: logsArePrefixes}},
	}
}

func TestSlowPropertyHasOneVerdict(t *testing.T) {
	for _, segment := range long.Size([]int{1000}, []int{1000, 2000}) {
		cfg := segmentedLogs(segment)
		for _, r := range []harness.Request{{Runs: 50}, {OneSeed: true, Seed: calmSeed}} {
			h, err := newHunt(&fakeT{name: "TestHunt"}, cfg, segmentedOptions, r)
			require.NoError(t, err)
			_, _, err = h.runSeeds(t.Context(), 1)
			require.NoError(t, err)

			failures := h.driver.Triage.Failures()
			require.Len(t, failures, 1)
			require.EqualValues(t, calmSeed, failures[0].Seed, "no earlier run is long enough")
			require.Contains(t, failures[0].Message, fmt.Sprintf(`has "" at index %d`, segment))
		}
	}
}

// keptWriter is a logWriter whose replicas also keep their entries, so that its state grows with the run.
type keptWriter struct {
	logWriter
	entries []int
}

func (p *keptWriter) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if m == "write" {
		p.entries = append(p.entries, p.written)
	}
	p.logWriter.Receive(env, from, m)
	if p.log == 0 { // it has been compacted
		p.entries = nil
	}
}

func TestLargeStateDoesNotShortenLongRuns(t *testing.T) {
	compactAt := long.Size(1000, 10_000)
	cfg := sim.Config{
		Nodes: 3,
		New:   func(sim.NodeID) sim.Process { return &keptWriter{logWriter: logWriter{compactAt: compactAt}} },
		Properties: []sim.Property{invariant(func(v sim.View) bool {
			p, up := v.Process(1).(*keptWriter)
			return !up || p.snapshot+len(p.entries) == p.written
		})},
	}
	h, _ := huntForOne(t, cfg, HuntOptions{})
	require.Equal(t, 1, h.driver.Triage.Failed())
}
