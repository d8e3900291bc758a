package sim_test

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestFailRequestsCombineIndependently(t *testing.T) {
	const n = 10_000
	var shares []float64
	p := acts{init: func(env *sim.Env) { env.After(2*unit, nil) }, timeout: func(env *sim.Env, _ any) {
		failed, before := 0.0, *env.Rand()
		for range n {
			if env.RequestFails() {
				failed++
			}
		}
		require.Equal(t, failed == 0 || failed == n, before == *env.Rand(), "only an uncertain outcome uses random numbers")
		shares = append(shares, failed/n)
		env.After(2*unit, nil)
	}}
	newWorld(t, sim.Config{Nodes: 1, New: each(p), Until: at(13), Faults: []sim.Fault{sim.Schedule{
		{at(3), sim.FailRequests{Name: "a", P: 0.2}}, {at(5), sim.FailRequests{Name: "b", P: 0.5}}, {at(7), sim.Heal{Name: "a"}},
		{at(9), sim.FailRequests{P: 1}}, {at(11), sim.Heal{}},
	}}}).Run()
	require.Len(t, shares, 6)
	for i, want := range []float64{0, 0.2, 1 - 0.8*0.5, 0.5, 1, 0} {
		require.InDelta(t, want, shares[i], 4*math.Sqrt(want*(1-want)/n), i)
	}
	require.ErrorContains(t, sim.FailRequests{P: 0}.Validate(1), "FailRequests.P is 0")
}
