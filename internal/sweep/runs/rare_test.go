package runs

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"gonum.org/v1/gonum/stat/distuv"

	"lightcone/internal/testkit/long"
	"lightcone/sim/measure"
)

const runSeconds = 1000

// outageTable returns the availability of runs under random faults, given each point's seconds of downtime by run.
func outageTable(points ...[]float64) *Table {
	t := &Table{Measures: []Measure{{"x", "of the time"}}, Kinds: []measure.Kind{measure.KindTimeShare}}
	for point, downtimes := range points {
		t.Points = append(t.Points, []int{})
		for seed, down := range downtimes {
			t.Rows = append(t.Rows, Row{
				Point:  point,
				Seed:   uint64(seed),
				Random: true,
				Values: []float64{1 - down/runSeconds},
				Parts:  []float64{runSeconds - down},
				Wholes: []float64{runSeconds},
			})
		}
	}
	return t
}

// outages returns the downtimes of n runs, of which some have one outage of about the given length.
func outages(some, n int, seconds float64) []float64 {
	downtimes := make([]float64, n)
	for i := range some {
		downtimes[i] = seconds * (0.9 + 0.1*float64(i%3))
	}
	return downtimes
}

// The runs saw only failovers of 0.1 s. A lost quorum of 100 s in one run of 30 would cost 100 times as much as ten of
// those.
func TestFewShortOutagesCertifyNoAvailability(t *testing.T) {
	const truth = 1 - 100.0/30/runSeconds
	for some := 1; some < 10; some++ {
		table := outageTable(outages(some, 30, 0.1))
		e := table.Estimate(0, 0, Mean, Confidence)
		require.Equal(t, some >= 2, e.Known(), some)
		require.Equal(t, ReasonFewEvents, e.Reason, some)
		require.False(t, table.Confirms(0, 0, Mean, noLessThan(1-10*(1-e.Value))), some)
		require.NotEqual(t, Refuted, table.Judge(0, 0, Mean, Range{Low: truth, High: truth}, 0.001), some)

		require.Equal(t, some >= 5, table.Confirms(0, 0, Mean, noLessThan(0.99)), some)
		require.True(t, table.Confirms(0, 0, Mean, noLessThan(0.4)), "even if each outage had filled its run")
	}
}

func TestEnoughOutagesCertifyAvailability(t *testing.T) {
	for _, downtimes := range [][]float64{outages(10, 30, 0.1), outages(7, 10, 0.1)} {
		table := outageTable(downtimes)
		e := table.Estimate(0, 0, Mean, Confidence)
		require.Empty(t, e.Reason)
		require.True(t, table.Confirms(0, 0, Mean, noLessThan(1-9*(1-e.Value))))
	}
}

func TestOutagesInNearlyAllRunsNeedNoAllowance(t *testing.T) {
	for some, want := range map[int]bool{7: false, 8: true} {
		table := outageTable(outages(some, 10, 0.1))
		downtime := 1 - table.Estimate(0, 0, Mean, Confidence).Value
		require.Equal(t, want, table.Confirms(0, 0, Mean, noLessThan(1-3*downtime)), some)
	}
}

func TestFewLongOutagesRefuteAnAvailability(t *testing.T) {
	require.Equal(t, Refuted, outageTable(outages(6, 30, 100)).Judge(0, 0, Mean, noLessThan(0.999999), 0.001))
}

func TestMeansThatAreFarApartNeedOnlyFiveRunsWithAnOutage(t *testing.T) {
	for some := range 11 {
		d := outageTable(outages(10, 10, 40), outages(some, 10, 2)).Difference(0, 0, 1)
		require.Equal(t, some >= 5, d.Significant(), some)
		require.Equal(t, some < 5, d.Reason == ReasonFewEvents, some)
	}
	overlapping := outageTable(outages(10, 10, 2), outages(6, 10, 2)).Difference(0, 0, 1)
	require.Equal(t, ReasonFewEvents, overlapping.Reason)
}

// Both points have the same mean downtime, so every significant difference is false.
func TestManyShortOutagesAreNotWorseThanRareLongOnes(t *testing.T) {
	long.Only(t, "many synthetic sweeps")
	const sweeps = 400
	r := rand.New(rand.NewPCG(1, 2))
	sample := func(n int, expected float64) []float64 {
		downtimes := make([]float64, n)
		for i := range downtimes {
			for range int(distuv.Poisson{Lambda: expected / float64(n), Src: r}.Rand()) {
				downtimes[i] += r.ExpFloat64() * 100 / expected
			}
		}
		return downtimes
	}
	for _, n := range []int{10, 30} {
		for _, long := range []float64{3, 6, 10} {
			wrong := 0
			for range sweeps {
				d := outageTable(sample(n, 300), sample(n, long)).Difference(0, 0, 1)
				if d.Significant() {
					wrong++
				}
			}
			t.Logf("%d runs, %v long outages: %d of %d differ", n, long, wrong, sweeps)
			require.LessOrEqual(t, wrong, sweeps/20)
		}
	}
}

func TestEstimateGivesTheReasonForItsUncertainty(t *testing.T) {
	bounded := rowsOf("ms", 10, 20, 300)
	bounded.Rows[2].Above = []bool{true}
	oneError, _ := errorTables(slices.Repeat([]float64{400}, 25), []float64{1})
	twoErrors, _ := errorTables(slices.Repeat([]float64{400}, 25), []float64{1, 1})
	for name, c := range map[string]struct {
		table *Table
		want  Reason
	}{
		"ordinary":     {rowsOf("ms", 10, 20, 30), ""},
		"two errors":   {twoErrors, ""},
		"one error":    {oneError, "few_events"},
		"one run":      {rowsOf("ms", 10), "few_runs"},
		"two equal":    {rowsOf("ms", 10, 10), "few_runs"},
		"no outage":    {outageTable(outages(0, 30, 1)), "no_event"},
		"lower bound":  {bounded, "lower_bounds"},
		"missing runs": {rowsOf("ms", append(missing(1), 10, 20)...), "missing_values"},
	} {
		text, err := json.Marshal(c.table.Estimate(0, 0, Mean, Confidence).JSON())
		require.NoError(t, err)
		if c.want == "" {
			require.NotContains(t, string(text), "reason", name)
			continue
		}
		require.Contains(t, string(text), `"reason":"`+string(c.want)+`"`, name)
	}
}
