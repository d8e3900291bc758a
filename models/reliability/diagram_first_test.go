package reliability_test

import (
	"fmt"
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/models/reliability"
)

func first(t *testing.T, text string) reliability.FirstFailure {
	t.Helper()
	f, err := diagram(text).FirstFailure()
	require.NoError(t, err)
	return f
}

// TestFirstFailure compares the results with the closed forms for one component, for k of n repairable components (a
// birth-death chain), and for components that are never repaired.
func TestFirstFailure(t *testing.T) {
	const lambda, mu = 1. / 1000, 1. / 10
	for text, want := range map[string]float64{
		"x(mttf=1000h, mttr=10h)":               1000,
		"series(4 * x(mttf=1000h, mttr=10h))":   250,
		"parallel(2 * x(mttf=1000h, mttr=10h))": (3*lambda + mu) / (2 * lambda * lambda), // Rausand and Hoyland 2004, section 8.7
		"parallel(3 * x(mttf=1000h, mttr=10h))": reliability.Repairable{Parts: 3, Need: 1, MTTF: 1000, MTTR: 10}.FirstFailure(),
		"parallel(2 * x(mttf=1000h))":           1500,
		"kofn(11, 20 * x(mttf=1000h))":          1000. * (1./11 + 1./12 + 1./13 + 1./14 + 1./15 + 1./16 + 1./17 + 1./18 + 1./19 + 1./20),
		"parallel(1, x(mttf=1000h))":            math.Inf(1),
	} {
		got := first(t, text)
		if math.IsInf(want, 1) {
			require.True(t, math.IsInf(got.Hours, 1), "%s: %v", text, got)
			continue
		}
		require.InEpsilon(t, want, got.Hours, 1e-10, text)
		require.True(t, got.Exact, text)
	}
	_, err := diagram("series(0.9, x(mttf=1h))").FirstFailure()
	require.EqualError(t, err, `reliability: FirstFailure: component "part1" has no mean times, want MTTF, and MTTR if it is repaired`)
}

// TestFirstFailureOfManyParts covers systems that are too large for a Markov chain. It compares a k-of-n system with
// its closed form, and a mixed system with the chain of its few significant components.
func TestFirstFailureOfManyParts(t *testing.T) {
	large := first(t, "kofn(298, 300 * x(mttf=100000h, mttr=1h))")
	want := reliability.Repairable{Parts: 300, Need: 298, MTTF: 100000, MTTR: 1}.FirstFailure()
	require.False(t, large.Exact)
	require.InEpsilon(t, want, large.Hours, 1e-2)
	require.Less(t, large.Low, want)
	require.Greater(t, large.High, want)
	require.Less(t, large.High/large.Low, 1.01, "the bounds are tight if repairs are short")

	const parts = "series(parallel(2 * x(mttf=1000h)), parallel(2 * y(mttf=500h, mttr=1h))"
	few, many := first(t, parts+")"), first(t, parts+", 99 * z(mttf=1e12h, mttr=1h))")
	require.True(t, few.Exact)
	require.False(t, many.Exact)
	require.InEpsilon(t, few.Hours, many.Hours, 1e-3)
	require.Less(t, many.Low, few.Hours)
	require.Greater(t, many.High, few.Hours)
}

// Components with equal mean times may be counted together only if the system cannot tell them apart. A repair time
// that differs in its twelfth digit keeps them apart, and changes nothing else.
func TestOnlyInterchangeablePartsAreCountedTogether(t *testing.T) {
	for _, system := range []string{
		"kofn(2, a, b, c)",
		"series(parallel(a, b), c)",
		"series(parallel(a, b), parallel(a, c))",
		"kofn(2, a, a, b, c)",
		"vote(3, 2: a, 1: b, 1: c)",
	} {
		const times = "a(mttf=100h, mttr=20h); b(mttf=100h, mttr=%sh); c(mttf=100h, mttr=%sh); %s"
		equal := first(t, fmt.Sprintf(times, "20", "20", system))
		apart := first(t, fmt.Sprintf(times, "20.0000000001", "20.0000000002", system))
		require.InEpsilon(t, apart.Hours, equal.Hours, 1e-9, system)
	}
}

// TestMissionWithoutRepair covers drives that are never replaced, both alone and combined with repairable components.
func TestMissionWithoutRepair(t *testing.T) {
	down := -math.Expm1(-8760. / 25000)
	m := mission(t, "parallel(2 * drive(mttf=25000h))", 8760)
	require.True(t, m.Exact)
	for _, got := range []float64{m.Failed, m.Unrepaired, m.Unavailability, m.Failures} {
		require.InEpsilon(t, down*down, got, 1e-9)
	}
	many := mission(t, "series(30 * x(mttf=1000h))", 100)
	require.True(t, many.Exact)
	require.InEpsilon(t, -math.Expm1(-3), many.Failed, 1e-12)

	mixed := mission(t, "series(db(mttf=1000h, mttr=10h), parallel(2 * drive(mttf=25000h)))", 8760)
	require.InEpsilon(t, 1-math.Exp(-8.76)*(1-down*down), mixed.Failed, 1e-9, "the first failure of either")
	up := (1000 + 10*math.Exp(-8760*(1./1000+1./10))) / 1010
	require.InEpsilon(t, 1-up*(1-down*down), mixed.Unavailability, 1e-9)
}

// TestInTheLongRun checks that a component that is never repaired is down in the long run.
func TestInTheLongRun(t *testing.T) {
	r, err := diagram("parallel(x(mttf=25000h), y(mttf=99h, mttr=1h))").Evaluate()
	require.NoError(t, err)
	require.InEpsilon(t, .01, r.Unavailability, 1e-12)
	require.InEpsilon(t, 99., r.MUT, 1e-12)
	r, err = diagram("parallel(2 * x(mttf=25000h))").Evaluate()
	require.NoError(t, err)
	require.Equal(t, reliability.Result{Unavailability: 1, MDT: math.Inf(1)}, r)
}
