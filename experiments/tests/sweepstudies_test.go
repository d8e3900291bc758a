package tests

import (
	"math"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/models/fault"
	"lightcone/protocols"
	"lightcone/sim"
)

// unexpected runs a study's sweep with the given settings, and returns the metrics that differ from their expected
// values.
func unexpected(t *testing.T, name string, o sweep.Options) (measures []string) {
	t.Helper()
	s, err := sweep.New(experiments.Catalog(), name, o)
	require.NoError(t, err)
	w := swept(t, s)
	require.NotEmpty(t, w.Expectations)
	for _, e := range w.Expectations {
		if !e.Finding().AsExpected() {
			measures = append(measures, e.Measure)
		}
	}
	return measures
}

// A study's expectations are independent of its runs, so they fail where the closed form does not hold.
func TestSweptStudiesCanFail(t *testing.T) {
	for _, c := range []struct {
		name, study string
		set, vary   []string
		want        []string
	}{
		{"losses in bursts", "pingpong-loss", []string{"network.bursts={loss: 0.2, length: 3}"}, []string{"network.loss=0.1"}, []string{"pings per round"}},
		{"twice as many messages", "pingpong-loss", []string{"network.duplicate=1"}, []string{"network.loss=0.3"}, []string{"pings per round"}},
		{"a service of 95 %", "chain", []string{"services.pricing.errors=5%", "duration=10s", "expect[5]=null"}, []string{"case=healthy"}, []string{"availability"}},
		{"as they are", "raft-cost", nil, []string{"nodes=3,9"}, nil},
		{"as it is", "etcd-elections", nil, []string{"servers=one down"}, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.want == nil {
				long.Only(t, "much of a study")
			}
			require.Equal(t, c.want, unexpected(t, c.study, sweep.Options{Set: c.set, Vary: c.vary}))
		})
	}
}

// All expectations are true, so none may differ, whether there are few seeds or many.
func TestTrueSweepPassesWithAnyNumberOfSeeds(t *testing.T) {
	long.Only(t, "a whole study, twice")
	for _, seeds := range []int{5, 40} {
		s, err := sweep.New(experiments.Catalog(), "raft-elections", sweep.Options{Seeds: strconv.Itoa(seeds)})
		require.NoError(t, err)
		w := swept(t, s)
		require.Len(t, w.Expectations, testableExpectations(t, seeds), "%d seeds", seeds)
		for _, e := range w.Expectations {
			require.NotEqual(t, sweepspec.Contrary, e.Finding(), "%d seeds: %+v", seeds, e)
		}
		require.True(t, w.AsExpected())
	}
}

// testableExpectations counts the expectations of raft-elections. Each point has a mean, a percentile and two shares. A
// share counts only if it predicts no event, or at least five, in the given number of seeds.
func testableExpectations(t *testing.T, seeds int) int {
	t.Helper()
	// Up to 1,000 seeds, the study takes the same samples from its model, so the expected shares are the same.
	s, err := sweep.New(experiments.Catalog(), "raft-elections", sweep.Options{Seeds: "1000"})
	require.NoError(t, err)
	const points = 2 * 2 * 3 * 6
	count := 2 * points
	for point := range points {
		all, err := s.Study.(sweep.Study).Expect(s, s.Point(point))
		require.NoError(t, err)
		for _, e := range all {
			events := e.Expected * float64(seeds)
			if e.Statistic == "share" && (events == 0 || events >= 5) {
				count++
			}
		}
	}
	return count
}

// At full size a study runs ten times as many simulations, and its metrics and caption reflect that.
func TestFullIsTenTimesAsMuch(t *testing.T) {
	s, study, err := experiments.Catalog().Open("thousand-machines", "nodes=40")
	require.NoError(t, err)
	width := map[bool]float64{}
	for _, full := range []bool{false, true} {
		p, err := s.Plan(1)
		require.NoError(t, err)
		p.Full = full
		o, err := p.Execute(scenario.Execution{Study: study})
		require.NoError(t, err)
		m := scenariotest.MeasureNamed(t, o, "failures a day, constant rate")
		width[full] = m.High - m.Low
		days := 3 * 12 * 365 // in three simulations
		if full {
			days *= 10
		}
		require.Equal(t, days, m.N)
		files, err := o.ResultFiles()
		require.NoError(t, err)
		figure := slices.IndexFunc(files, func(f result.File) bool { return f.Name == "days.svg" })
		require.GreaterOrEqual(t, figure, 0)
		require.Contains(t, string(files[figure].Data), strconv.Itoa(days)+" days per model, after 3 years")
	}
	require.InDelta(t, math.Sqrt(10), width[false]/width[true], .2) // the interval shrinks with the square root of the sample size
}

// The catalog names every role that a protocol takes in its own scenario.
func TestRolesAreDeclared(t *testing.T) {
	long.Only(t, "runs every study")
	shown := map[string][]string{}
	for _, s := range experiments.Catalog().Studies() {
		drawn, err := experiments.Catalog().Read(s.Name(), s.Scenario(), "vary=null")
		if err != nil || drawn.NodeCount() > 100 {
			continue
		}
		p, err := drawn.Plan(1)
		require.NoError(t, err)
		p.Config.Limits.Events = 20_000
		p.Config.Observers = append(p.Config.Observers, sim.ObserverFunc(func(e *sim.Event) {
			if e.Kind == sim.BadgeSet && int(e.Node) < drawn.NodeCount() && fault.IsRoleName(e.Role) && !slices.Contains(shown[drawn.Protocol], e.Role) {
				shown[drawn.Protocol] = append(shown[drawn.Protocol], e.Role)
			}
		}))
		w, err := sim.New(p.Config)
		require.NoError(t, err)
		w.Run()
	}
	require.Greater(t, len(shown), 5)
	for _, entry := range protocols.Catalog() {
		require.Subset(t, entry.Roles, shown[entry.Name], entry.Name)
		for _, role := range entry.Roles {
			require.True(t, fault.IsRoleName(role), role)
		}
	}
}
