package runs

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

// trueDistributions lists distributions with known means. Some are nonzero in only a few runs, or in none.
func trueDistributions() []distribution {
	list := distributions()[:3]
	for _, mean := range []float64{0.02, 0.3, 3} {
		list = append(list, distribution{name: fmt.Sprint("counts of ", mean), draw: func(r *rand.Rand) float64 { return poisson(r, mean) }, mean: mean})
	}
	for _, p := range []float64{0.02, 0.5, 0.9} {
		list = append(list, distribution{name: fmt.Sprint("0 or 1, ", p), mean: p, draw: func(r *rand.Rand) float64 {
			if r.Float64() < p {
				return 1
			}
			return 0
		}})
	}
	return append(list, distribution{name: "10 ms, and 1 in 100 half as much again", mean: 10.05, draw: func(r *rand.Rand) float64 {
		if r.Float64() < 0.01 {
			return 15
		}
		return 10
	}})
}

// runs returns a point with the given number of runs sampled from a distribution.
func runs(r *rand.Rand, n int, unit string, draw func(*rand.Rand) float64) *Table {
	t := &Table{Points: [][]int{{}}, Measures: []Measure{{"x", unit}}}
	for seed := range uint64(n) {
		t.Rows = append(t.Rows, Row{Seed: seed, Verdict: "pass", Digest: fmt.Sprintf("%016x", seed), Values: []float64{draw(r)}})
	}
	return t
}

func exactly(x float64) Range { return Range{Low: x, High: x} }

// Only one sweep in a thousand refutes any of eight true expectations, for any number of runs and any distribution. Out
// of 12,000 such sweeps, 12 may do so, give or take 4 standard errors.
func TestTrueExpectationsAreSeldomRefuted(t *testing.T) {
	t.Parallel()
	const each, chance = 8, 0.001
	sweeps := long.Size(20, 100)
	r := rand.New(rand.NewPCG(21, 22))
	wrong, all := 0, 0
	for _, n := range []int{3, 5, 10, 40} {
		for _, l := range trueDistributions() {
			own := 0
			for range sweeps {
				refuted := false
				for range each {
					refuted = refuted || runs(r, n, "", l.draw).Judge(0, 0, Mean, exactly(l.mean), chance/each) == Refuted
				}
				if refuted {
					own++
				}
			}
			require.LessOrEqual(t, own, 4, "%s, %d runs", l.name, n)
			wrong, all = wrong+own, all+sweeps
		}
	}
	require.LessOrEqual(t, float64(wrong), float64(all)*chance+4*math.Sqrt(float64(all)*chance))
}

func TestFalseExpectationsAreRefuted(t *testing.T) {
	const chance = 0.001 / 288
	r := rand.New(rand.NewPCG(25, 26))
	for _, c := range []struct {
		n    int
		unit string
		draw func(*rand.Rand) float64
		is   Range
	}{
		{10, "", func(r *rand.Rand) float64 { return 10 + 0.1*r.NormFloat64() }, exactly(12)},
		{40, "", func(r *rand.Rand) float64 { return 10 + r.NormFloat64() }, exactly(12)},
		{40, "", (*rand.Rand).ExpFloat64, exactly(4)},
		{100, "", (*rand.Rand).ExpFloat64, exactly(0.2)},
		{100, "", (*rand.Rand).ExpFloat64, Range{Low: math.Inf(-1), High: 0.3}},
		{40, "of runs", func(r *rand.Rand) float64 { return math.Round(r.Float64()) }, exactly(0.05)},
		{40, "", func(*rand.Rand) float64 { return 8 }, exactly(9)},
		{40, "", func(*rand.Rand) float64 { return 0.5 }, exactly(0.6)},
	} {
		found := 0
		for range 100 {
			if runs(r, c.n, c.unit, c.draw).Judge(0, 0, Mean, c.is, chance) == Refuted {
				found++
			}
		}
		require.Greater(t, found, 90, "%+v", c)
	}
}

// If the expected value is itself sampled, its standard error is taken into account.
func TestErrorsOfWhatIsExpectedCount(t *testing.T) {
	r := rand.New(rand.NewPCG(27, 28))
	t40 := runs(r, 40, "", (*rand.Rand).NormFloat64)
	require.Equal(t, Refuted, t40.Judge(0, 0, Mean, exactly(2), 0.001))
	require.Equal(t, Upheld, t40.Judge(0, 0, Mean, Range{Low: 2, High: 2, Error: 1}, 0.001))
	require.Equal(t, Untold, t40.Judge(0, 0, SD, exactly(1), 0.001))
	require.Equal(t, Untold, t40.Judge(0, 0, Quantile(0.99), exactly(2), 0.001), "beyond 40 runs")
	require.Equal(t, Upheld, t40.Judge(0, 0, Quantile(0.9), exactly(1.28), 0.001))
	require.Equal(t, Refuted, t40.Judge(0, 0, Max, exactly(9), 0.001))
}

func TestAShareWithoutAnException(t *testing.T) {
	for _, share := range []float64{0, 1} {
		table := runs(nil, 20, "of operations", func(*rand.Rand) float64 { return share })
		for i := range table.Rows {
			table.Rows[i].Parts, table.Rows[i].Wholes = []float64{1000 * share}, []float64{1000}
		}
		for off, want := range map[float64]Judgement{1e-9: Upheld, 0.01: Untold, 0.5: Refuted} {
			require.Equal(t, want, table.Judge(0, 0, Mean, exactly(math.Abs(share-off)), 0.001), off)
		}
	}
}
