package reliability_test

import (
	"fmt"
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/models/reliability"
)

// coldSurvival is the probability that fewer than n units have failed in x mean lives, and every switchover has succeeded.
func coldSurvival(n int, switchover, x float64) float64 {
	sum, term := 0., math.Exp(-x)
	for k := range n {
		sum += term
		term *= switchover * x / float64(k+1)
	}
	return sum
}

// pairSurvival is the closed form for an active unit with the rate a, and a spare with the rates b and, while it waits, w.
func pairSurvival(a, b, w, switchover, t float64) float64 {
	return math.Exp(-a*t) + switchover*a/(a+w-b)*(math.Exp(-b*t)-math.Exp(-(a+w)*t))
}

// area integrates f from 0 to end by Simpson's rule.
func area(f func(float64) float64, end float64) float64 {
	const n = 2000
	sum := f(0) + f(end)
	for i := 1; i < n; i++ {
		sum += float64(2+2*(i%2)) * f(end*float64(i)/n)
	}
	return sum * end / n / 3
}

func TestStandbyAgreesWithClosedForms(t *testing.T) {
	const hours = 1000
	const pair = "standby(2 * u(mttf=1000h), switch=0.9)"
	r := func(t float64) float64 { return coldSurvival(2, 0.9, t/1000) }
	fails := func(mttf, t float64) float64 { return -math.Expm1(-t / mttf) }
	for _, c := range []struct {
		text     string
		survival func(t float64) float64
		mean     float64 // 0 to integrate the survival
	}{
		{pair, r, 1900},
		{"standby(u(mttf=1000h), switch=0.5)", func(t float64) float64 { return math.Exp(-t / 1000) }, 1000},
		{"standby(3 * u(mttf=1000h), switch=0)", func(t float64) float64 { return math.Exp(-t / 1000) }, 1000},
		{"standby(switch=50%, 3 * u(lambda=0.001))", func(t float64) float64 { return coldSurvival(3, 0.5, t/1000) }, 1750},
		{"standby(60 * u(mttf=15h))", func(t float64) float64 { return coldSurvival(60, 1, t/15) }, 900},
		{"standby(a(mttf=400h), b(mttf=900h), switch=0.8)", func(t float64) float64 { return pairSurvival(1./400, 1./900, 0, 0.8, t) }, 400 + 0.8*900},
		{"a(mttf=400h); b(mttf=900h); standby(a, b, switch=0.8, dormant=0.3)", func(t float64) float64 { return pairSurvival(1./400, 1./900, 0.3/900, 0.8, t) }, 0},
		{"standby(2 * u(mttf=1000h), dormant=0.25)", func(t float64) float64 { return pairSurvival(.001, .001, .00025, 1, t) }, 1000 + 1000/1.25},
		{"standby(3 * u(mttf=1000h), dormant=0.5)", func(t float64) float64 {
			return math.Exp(-t/1000) * (1 + 2*fails(2000, t) + 3*fails(2000, t)*fails(2000, t))
		}, 1000./2 + 1000/1.5 + 1000},
		{"standby(a(mttf=1000h), b(mttf=1000.0000001h), switch=0.9)", r, 1900},
		{"standby(a(mttf=300h), b(mttf=500h), c(mttf=300h), d(mttf=700h), dormant=1)", // a hot standby is a parallel block
			func(t float64) float64 { return 1 - fails(300, t)*fails(500, t)*fails(300, t)*fails(700, t) }, 0},
		{"series(" + pair + ", x(mttf=1900h))", func(t float64) float64 { return r(t) * math.Exp(-t/1900) }, 0},
		{"parallel(2 * " + pair + ")", func(t float64) float64 { return 1 - (1-r(t))*(1-r(t)) }, 0},
		{"kofn(2, 3 * " + pair + ")", func(t float64) float64 { return r(t) * r(t) * (3 - 2*r(t)) }, 0},
		{"parallel(100 * " + pair + ")", func(t float64) float64 { return 1 - math.Pow(1-r(t), 100) }, 0},
		{"g=" + pair + "; parallel(series(g, x(mttf=500h)), g)", r, 1900},
	} {
		t.Run(c.text, func(t *testing.T) {
			d := diagram(diagram(c.text).String())
			m := sure(d.Mission(hours))
			require.True(t, m.Exact)
			require.InDelta(t, c.survival(hours), 1-m.Failed, 1e-10)
			require.InDelta(t, m.Failed, m.Failures, 1e-8, "without repair, a system fails at most once")
			require.InDelta(t, area(c.survival, hours), hours-m.Downtime, 1e-5)
			require.InDelta(t, c.survival(hours), sure(d.After(hours).Evaluate()).Availability, 1e-10)
			if c.mean == 0 {
				c.mean = area(c.survival, 30*hours)
			}
			require.InEpsilon(t, c.mean, sure(d.FirstFailure()).Hours, 1e-7)
			curve, _, err := d.SurvivalCurve(hours)
			require.NoError(t, err)
			for _, p := range curve {
				require.InDelta(t, c.survival(p.Hours), 1-p.Failed, 1e-10)
			}
		})
	}
}

func TestStandbyKeepsItsDigits(t *testing.T) {
	const x = 1e-9
	require.InEpsilon(t, x*x*x/6, sure(diagram("standby(3 * u(mttf=1e9h))").Mission(1)).Failed, 1e-8)

	unlike := diagram("standby(a(mttf=1s), b(mttf=1e9h), switch=0.5)")
	require.InEpsilon(t, pairSurvival(3600, 1e-9, 0, 0.5, 3e9), 1-sure(unlike.Mission(3e9)).Failed, 1e-11)
	require.InEpsilon(t, 1./3600+0.5e9, sure(unlike.FirstFailure()).Hours, 1e-9)
}

func TestStandbyBesideRepairedComponents(t *testing.T) {
	const pair = "standby(2 * u(mttf=1000h), switch=0.9)"
	survival := func(t float64) float64 { return coldSurvival(2, 0.9, t/1000) * math.Exp(-t/2000) }
	d := diagram("series(" + pair + ", db(mttf=2000h, mttr=100h))")
	require.InEpsilon(t, area(survival, 30_000), sure(d.FirstFailure()).Hours, 1e-7)
	require.InEpsilon(t, survival(700), 1-sure(d.Mission(700)).Failed, 1e-10)
	curve, exact, err := d.SurvivalCurve(700)
	require.NoError(t, err)
	require.True(t, exact)
	for _, p := range curve {
		require.InEpsilon(t, survival(p.Hours), 1-p.Failed, 1e-10)
	}

	// Nine more components are too many for a chain. This group rarely survives its first hour, but then lasts long.
	text := "series(standby(a(mttf=1h), b(mttf=1000h), switch=0.1)"
	rate := 0.
	for i := range 9 {
		text += fmt.Sprintf(", part(mttf=%dh, mttr=1h)", 50_000+i)
		rate += 1 / float64(50_000+i)
	}
	mean := (1 + 0.1/(0.001+rate)) / (1 + rate)
	first := sure(diagram(text + ")").FirstFailure())
	require.False(t, first.Exact)
	require.InEpsilon(t, mean, first.Hours, 1e-6)
	require.LessOrEqual(t, first.Low, mean*(1+1e-9))
	require.GreaterOrEqual(t, first.High, mean)
}

func TestStandbyIsOneComponent(t *testing.T) {
	d := diagram("series(standby(2 * u(mttf=1000h)), standby(mttf=2000h))")
	require.Equal(t, "standby1", d.Parts()[0].Name)
	require.Equal(t, "standby1", d.After(1000).Parts()[0].Name)
	require.Equal(t, "standby", d.Parts()[1].Name)
	require.InEpsilon(t, math.Exp(-0.5), sure(d.After(1000).Importance())[0].Birnbaum, 1e-12)
	require.InEpsilon(t, 2000, sure(d.Given(0, true).Lifetime()), 1e-9)
	require.InEpsilon(t, 2/math.E*math.Exp(-0.5), 1-sure(d.Mission(1000)).Failed, 1e-12, "the two have the same mean, but not the same distribution")

	changed := d.Parts()[0]
	changed.MTTF = 5
	require.Error(t, d.With(0, changed).Validate())
}

func TestStandbyMistakes(t *testing.T) {
	nine := "standby(dormant=0.1"
	for i := range 9 {
		nine += fmt.Sprintf(", part(mttf=%dh)", i+1)
	}
	for text, want := range map[string]string{
		"standby(2 * u(mttf=9h, mttr=1h))":                  "a repaired unit",
		"standby(2 * 0.9)":                                  "a unit with a lifetime",
		"standby(2 * u(mttf=9h), swich=0.9)":                "switch= and dormant=",
		"standby(2 * u(mttf=weibull(2, 9h)))":               "a constant rate",
		"standby(2 * series(a(mttf=9h), b(mttf=9h)))":       "add up the failure rates",
		"standby(2 * standby(2 * u(mttf=9h)))":              "single components",
		"standby(common(beta=0.1, 2 * u(mttf=9h)))":         "a common cause in series",
		"series(common(beta=0.1, 2 * standby(u(mttf=9h))))": "a standby group in common",
		"series(a, standby(a(mttf=9h), b(mttf=9h)))":        "used once",
		"a(mttf=9h); standby(a, a)":                         "used once",
		"a(mttf=9h); series(2 * standby(b(mttf=9h), a))":    "used once",
		"standby(2 * u(mttf=9h), switch=1.5)":               "the probability that a switchover succeeds",
		"standby(2 * u(mttf=9h), switch(mttf=90h))":         "the probability that a switchover succeeds",
		"standby(2 * u(mttf=9h), dormant=90h)":              "a fraction of its active one",
		"standby(2 * u(mttf=9h), switch=1, switch=0.5)":     "each option once",
		"standby(switch=0.9)":                               "at least one",
		"standby(u(mttf=1e300h))":                           "1e+15h",
		"standby(257 * u(mttf=9h))":                         "at most 256 units",
		nine + ")":                                          "8 different units",
	} {
		_, err := reliability.Parse(text)
		require.ErrorContains(t, err, want, text)
		require.Len(t, messages(err), 1, text)
	}
}
