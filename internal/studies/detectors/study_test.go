package detectors

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/studies"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/sim"
)

var (
	study   = New(studies.Declare("detectors", "", studies.Text("detectors")))
	catalog = scenariotest.Catalog(study)
)

func detectorBenchOf(t *testing.T, sets ...string) (*Bench, *scenario.Plan) {
	t.Helper()
	s, _, err := catalog.Open("detectors", append(sets, "faults=[]")...)
	require.NoError(t, err)
	b, err := NewBench(s)
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	return b, p
}

// The study's expectation is independent of the run. It disagrees if it assumes half a percent more loss than the run
// has.
func TestDetectorsStudyCanFail(t *testing.T) {
	b, p := detectorBenchOf(t)
	pt := b.points(p)[3]
	require.Equal(t, "800ms", pt.setting)
	require.NoError(t, pt.try(p, b))
	for _, m := range pt.is {
		require.Equal(t, result.Agrees, result.Agree(m), m)
	}
	b.Link.Loss += 0.005
	require.NoError(t, pt.try(p, b))
	require.Equal(t, result.Differs, result.Agree(pt.is[recurrence]))
}

func TestPerHour(t *testing.T) {
	m := perHour(result.Measure{Value: 1800, Low: 1200, High: 3600, N: 5})
	require.Equal(t, []float64{2, 1, 3}, []float64{m.Value, m.Low, m.High})
	require.True(t, math.IsNaN(perHour(result.Measure{Value: 10, Low: -5, High: 25}).High), "nobody knows how often at most")
}

// The claims of the timing models are really checked: they fail with a different timeout.
func TestTimingModelsCanFail(t *testing.T) {
	rows, err := timingModels(1)
	require.NoError(t, err)
	verdicts := func() []result.Verdict {
		r := &studies.Report{}
		timingFindings(r, rows)
		return r.Verdicts
	}
	for _, v := range verdicts() {
		require.Equal(t, sim.Pass, v.Verdict, v)
	}
	never := &rows[0]
	require.Equal(t, "never wrong", never.claim)
	never.suspicions = append(never.suspicions, sim.Time(time.Minute))
	require.Equal(t, sim.Violation, verdicts()[0].Verdict)
	last := &rows[len(rows)-1]
	last.suspicions = last.suspicions[:2]
	require.Equal(t, sim.Violation, verdicts()[2].Verdict, "a detector that learned")
}

// Every point of a sweep is a valid configuration, whatever the scenario's interval.
func TestDetectorSweepsAreValid(t *testing.T) {
	for _, interval := range []string{"10ms", "1s", "1m"} {
		b, p := detectorBenchOf(t, "params.interval="+interval)
		for _, pt := range b.points(p) {
			require.NoError(t, pt.config.Validate(), "%v %v", pt.algorithm, pt.setting)
		}
	}
}
