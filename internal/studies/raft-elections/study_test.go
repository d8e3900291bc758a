package raftelections

import (
	"fmt"
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/studies"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/protocols/consensus"
	"lightcone/sim"
)

var (
	study   = New(studies.Declare("raft-elections", "", studies.Text("raft-elections")))
	catalog = scenariotest.Catalog(study)
)

// firstElection steps through a simulation until there is a leader, and returns the time in milliseconds and the term.
func firstElection(s *scenario.Scenario, seed uint64) (at float64, term consensus.Term, err error) {
	p, err := s.Plan(seed)
	if err != nil {
		return 0, 0, err
	}
	cfg := p.Config
	cfg.Properties = nil
	w, err := sim.New(cfg)
	if err != nil {
		return 0, 0, err
	}
	defer w.Close()
	for w.Step() {
		v := w.View()
		for id := range sim.NodeID(v.Nodes()) {
			if n, ok := v.Process(id).(consensus.Node); ok && n.Leader() {
				return float64(v.Now()) / 1e6, n.Term(), nil
			}
		}
	}
	return 0, 0, fmt.Errorf("there is no leader at %v with seed %d, want a longer duration", w.Now(), seed)
}

// A sweep measures the same election as stepping through the simulation does.
func TestElectionsAsSteppedThrough(t *testing.T) {
	s, study, err := catalog.Open("raft-elections", "params.election-max=360ms")
	require.NoError(t, err)
	split := 0
	for seed := uint64(1); seed <= 20; seed++ {
		at, term, err := firstElection(s, seed)
		require.NoError(t, err)
		p, err := s.Plan(seed)
		require.NoError(t, err)
		o, err := p.Execute(scenario.Execution{Study: study})
		require.NoError(t, err)
		require.InDelta(t, at/1000, scenariotest.MeasureNamed(t, o, "time until a leader is elected").Value, 1e-12)
		undecided := scenariotest.MeasureNamed(t, o, consensus.Undecided).Value
		require.Equal(t, term > 1, undecided == 1)
		split += int(undecided)
	}
	require.NotZero(t, split)
	require.Less(t, split, 20)
}

// A point's expectation is independent of the runs. It changes if the model gets different clocks or delays.
func TestElectionModelCanFail(t *testing.T) {
	m := consensus.FirstElection{Servers: 5, Up: 5, Min: 300, Max: 360, Fast: 30, Slow: 40}
	drifting, late := m, m
	drifting.Drift, late.Slow = 0.1, 50
	as := func(m consensus.FirstElection) []sweepspec.Expectation { return expectedOf(m, 0, 20_000) }
	for _, other := range [][]sweepspec.Expectation{as(drifting), as(late)} {
		for i, e := range as(m)[:3] { // skip the fastest clock's share of wins, which is the same if all clocks are equal
			require.Greater(t, math.Abs(e.Expected-other[i].Expected), 4*math.Hypot(e.Error, other[i].Error), e.Measure+" "+e.Statistic)
		}
	}
}

const electing = "nodes: 5\nduration: 1m\nnetwork: {latency: \"uniform(30ms, 40ms)\"}\nuntil: a leader is elected\n"

// A run ends when a leader is elected, at the same time that stepping through the simulation finds.
func TestUntilALeaderIsElected(t *testing.T) {
	for _, protocol := range []string{"raft", "etcdraft"} {
		s, err := catalog.Read("a.yaml", []byte("protocol: "+protocol+"\n"+electing))
		require.NoError(t, err)
		for seed := uint64(1); seed <= 20; seed++ {
			want, _, err := firstElection(s, seed)
			require.NoError(t, err)
			p, err := s.Plan(seed)
			require.NoError(t, err)
			o, err := p.Execute(scenario.Execution{Lean: true})
			require.NoError(t, err)
			m := scenariotest.MeasureNamed(t, o, "time until a leader is elected")
			require.InDelta(t, want/1000, m.Value, 1e-12)
			require.Equal(t, "s", m.Unit)
			require.Equal(t, m.Value, float64(o.Result.Now)/1e9, "the run ends there")
			require.Equal(t, sim.Pass, scenariotest.VerdictNamed(t, o, "a leader is elected").Verdict)
		}
	}
}
