package fault_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/sim"
)

func TestStartTimesOfStaggeredAndRecurringCrashes(t *testing.T) {
	const start = sim.Time(20 * time.Second)
	const end = sim.Time(30 * time.Second)
	seconds := dist.Constant{Value: float64(2 * time.Second)}
	for _, c := range []struct {
		spec fault.Spec
		want []float64
	}{
		{fault.Spec{At: new(start), Nodes: []sim.NodeID{0, 1, 2}, Stagger: 3 * time.Second}, []float64{20, 23, 26}},
		{fault.Spec{Start: start, Nodes: []sim.NodeID{1}, Every: new(4 * time.Second), Down: seconds}, []float64{20, 24, 28}},
		{fault.Spec{Start: start, Nodes: []sim.NodeID{1}, Up: seconds, Down: seconds}, []float64{22, 26}},
	} {
		c.spec.Kind = "crash"
		plan, err := (&fault.Agenda{Nodes: 3, Until: end, Faults: []fault.Spec{c.spec}}).Draw(1)
		require.NoError(t, err)
		var got []float64
		for _, down := range plan.Intervals(3, end) {
			got = append(got, time.Duration(down.From).Seconds())
		}
		require.Equal(t, c.want, got)
	}
}
