package reliability_test

import (
	"fmt"
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	rel "lightcone/models/reliability"
)

func TestCopiesKeepTheirGroups(t *testing.T) {
	unavailability := func(text string) float64 { return sure(sure(rel.Parse(text)).Evaluate()).Unavailability }
	for _, definitions := range []string{
		"x = parallel(a=0.9, b=0.9); common(beta=0.1, a, b)",
		"x = parallel(common(beta=0.1, a=0.9, b=0.9))",
		"x = series(a=0.9, b=0.8); in(zone=0.7, a)",
		"x = series(a=0.9, b=0.8); in(zone=0.7, x); in(rack=0.6, b)",
		"y = series(a=0.9, b=0.8); in(zone=0.7, a); x = parallel(2 * y)",
		"x = series(power=0.9, parallel(a=0.9, b=0.8)); in(power, a, b)",
		"x = parallel(a = 2 * 0.9); in(zone=0.7, a); common(beta=0.2, a)",
	} {
		require.InEpsilon(t, unavailability(definitions+"; series(x)"), unavailability(definitions+"; series(1 * x)"), 1e-12, definitions)
		require.Empty(t, sure(rel.Parse(definitions+"; series(1 * x)")).Unused(), definitions)
	}
	host := 1 - 0.999*0.999
	require.InEpsilon(t, 0.01+0.99*host*host, unavailability("host = series(psu=0.999, cpu=0.999); in(mains=0.99, psu); parallel(2 * host)"), 1e-12)
	pair := 0.01 + 0.99*0.09*0.09
	require.InEpsilon(t, pair*pair, unavailability("pair = parallel(a=0.9, b=0.9); common(beta=0.1, a, b); parallel(2 * pair)"), 1e-12)

	_, err := rel.Parse("x = series(a=0.9); common(beta=0.1, a, b=0.9); series(b, 2 * x)")
	require.ErrorContains(t, err, "only some members")
}

func TestWhatDoesNotReachTheSystemIsNamed(t *testing.T) {
	for text, want := range map[string][]string{
		"sys = series(web, db); web=0.9; db=0.99":         {"sys", "web"},
		"psu=0.9; in(mains=0.99, psu); series(0.9)":       {"psu"},
		"in(zone=0.9, a=0.9, b=0.9); series(a)":           {"b"},
		"in(zone=0.9, 0.8); series(0.9)":                  {"the item at line 1, column 14"},
		"g = in(z, a, b); z=0.9; series(a=0.9, b=0.9)":    nil,
		"g = common(beta=0.1, 2 * 0.9); parallel(g, 0.5)": nil,
	} {
		require.Equal(t, want, sure(rel.Parse(text)).Unused(), text)
	}
}

func TestLikeliestOfManyCutSetsComeFirst(t *testing.T) {
	cuts := sure(sure(rel.Parse("parallel(series(299*0.999999, a=0.9), series(150*0.999999, b=0.9, 148*0.999999, c=0.99))")).CutSets(3))
	var got []float64
	for _, s := range cuts.Sets {
		got = append(got, s.Probability)
	}
	require.InEpsilonSlice(t, []float64{0.1 * 0.1, 0.1 * 0.01, 0.1 * 1e-6}, got, 1e-9)
}

func TestCapitalMIsNoUnit(t *testing.T) {
	_, err := rel.ParseHours("6M")
	require.Error(t, err)
	require.InEpsilon(t, 0.1, sure(rel.ParseHours("6m")), 1e-15)
}

func TestUnitsOfAFaultTree(t *testing.T) {
	parse := func(rateUnit, timeUnit string) (*rel.FaultTree, error) {
		return parseTree(fmt.Sprintf(`<opsa-mef><define-fault-tree name="plant">
<define-gate name="top"><or><basic-event name="pump"/><house-event name="service"/></or></define-gate>
<define-house-event name="service"/>
<define-basic-event name="pump"><exponential><parameter name="rate"/><system-mission-time unit=%q/></exponential></define-basic-event>
<define-parameter name="rate" unit=%q><float value="0.001"/></define-parameter>
</define-fault-tree></opsa-mef>`, timeUnit, rateUnit), rel.TreeOptions{Mission: rel.Year})
	}
	require.InEpsilon(t, -math.Expm1(-0.001), sure(sure(parse("years-1", "years")).Evaluate()).Unavailability, 1e-12)
	require.InEpsilon(t, -math.Expm1(-8.76), sure(sure(parse("hours-1", "")).Evaluate()).Unavailability, 1e-12)
	for _, units := range [][2]string{{"years-1", ""}, {"hours-1", "years"}, {"fit", "hours"}, {"", "days"}} {
		_, err := parse(units[0], units[1])
		require.ErrorContains(t, err, "with unit", units)
	}
}

func TestIntegralsWithAStep(t *testing.T) {
	replaced := rel.First{Laws: []rel.Law{rel.Exponential{MTTF: 1000}, rel.Fixed{Value: 100}}}
	require.InEpsilon(t, 1000*-math.Expm1(-0.1), rel.Mean(replaced), 1e-9)
	first := sure(sure(rel.Parse("parallel(x(mttf=1h), kofn(50, 100*d(mttf=1e6h)))")).FirstFailure())
	require.InEpsilon(t, rel.OrderStatistic(51, 100, 1e6), first.Hours, 1e-9)
}

func TestChainsThatOverflow(t *testing.T) {
	chain := sure(rel.Repairable{Parts: 1000, Need: 100, MTTF: 100, MTTR: 1, Crews: 1}.Chain())
	r := sure(chain.Evaluate(func(down int) bool { return down <= 900 }))
	require.InEpsilon(t, rel.Gamma{Shape: 100, Scale: 1}.CDF(100), r.Availability, 1e-9, "the number that are up is Poisson")
	first := sure(sure(rel.Parse("majority(255*d(mttf=1000h, mttr=1h))")).FirstFailure())
	require.InEpsilon(t, rel.Repairable{Parts: 255, Need: 128, MTTF: 1000, MTTR: 1}.FirstFailure(), first.Hours, 1e-9)
	require.Equal(t, math.Inf(1), sure(sure(rel.Parse("majority(255*d(mttf=1e6h, mttr=1h))")).FirstFailure()).Hours)
}

func TestCopysetsHoldAllNodes(t *testing.T) {
	require.Equal(t, 4, rel.Replicated{Nodes: 10, Replicas: 3}.Copysets(2))
}
