package byzantinethresholds

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/studies"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/sim"
)

var (
	study   = New(studies.Declare("byzantine-thresholds", "", studies.Text("byzantine-thresholds")))
	catalog = scenariotest.Catalog(study)
)

// The study's expectations are independent of the runs, so mislabeled points fail them.
func TestThresholdStudyCanFail(t *testing.T) {
	tried := func(n, liars, m int, signed bool) cell {
		c := cell{n: n, liars: liars, m: m, signed: signed}
		require.NoError(t, c.try(&scenario.Plan{Seed: 1}, nil))
		return c
	}
	three, four, seven := tried(3, 1, 1, false), tried(4, 1, 1, false), tried(7, 2, 2, false)
	sealed, cut := tried(3, 1, 1, true), tried(3, 1, 0, true)
	failing := func(cells ...cell) (failed []int) {
		r := &studies.Report{}
		verdicts(r, cells)
		for i, v := range r.Verdicts {
			if v.Verdict == sim.Violation {
				failed = append(failed, i)
			}
		}
		return failed
	}
	require.Empty(t, failing(three, four, seven, sealed, cut))

	few := three
	few.n = 4
	require.Equal(t, []int{0, 4}, failing(few, sealed, cut), "three generals that say they are four")
	many := four
	many.n = 3
	require.Equal(t, []int{1, 4}, failing(many, sealed, cut))
	late := cut
	late.m = 1
	require.Equal(t, []int{2, 4}, failing(three, late, cut))
	early := sealed
	early.m = 0
	require.Equal(t, []int{3, 4}, failing(three, sealed, early))
	loud := four
	loud.miscounted = 1
	require.Equal(t, []int{5}, failing(loud, sealed, cut))
}

func TestThresholdStudyRefuses(t *testing.T) {
	s, study, err := catalog.Open("byzantine-thresholds", "protocol=pingpong", "params=null", "faults=null")
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	_, err = p.Execute(scenario.Execution{Study: study, Sweep: s})
	require.ErrorContains(t, err, `protocol is "pingpong", want generals`)
	require.True(t, slices.ContainsFunc(catalog.Studies(), func(s scenario.Study) bool { return s.Name() == study.Name() }))
}
