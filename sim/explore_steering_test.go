package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// threeSends sends the numbers 1 to 3 from n0 to n1.
type threeSends struct{}

func (threeSends) Init(env *sim.Env) {
	for n := 1; n <= 3 && env.ID() == 0; n++ {
		env.Send(1, n)
	}
}

func (threeSends) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (threeSends) Timeout(*sim.Env, any)                     {}

// threeInFlight returns a world in which the three messages are in flight, and the deliveries that it has made.
func threeInFlight(t *testing.T) (*sim.World, *[]sim.Event) {
	var deliveries []sim.Event
	record := sim.ObserverFunc(func(e *sim.Event) {
		if e.Kind == sim.Deliver {
			deliveries = append(deliveries, *e)
		}
	})
	w, err := sim.New(sim.Config{Nodes: 2, New: func(sim.NodeID) sim.Process { return threeSends{} }, Observers: []sim.Observer{record}})
	require.NoError(t, err)
	w.Steps(2)
	return w, &deliveries
}

func TestOverdueEventsDoNotTurnTimeBack(t *testing.T) {
	w, deliveries := threeInFlight(t)
	w.Steer().Advance(sim.Time(time.Second))
	w.Run()
	require.Len(t, *deliveries, 3)
	for i, e := range *deliveries {
		require.Equal(t, i+1, e.Value)
		require.Equal(t, sim.Time(time.Second), e.Time)
	}
}

func TestSteeringDropsOneMessage(t *testing.T) {
	w, deliveries := threeInFlight(t)
	second := w.Steer().Pending()[1]
	require.NoError(t, w.Steer().Drop(second.Link, second.Copy))
	require.ErrorContains(t, w.Steer().Drop(second.Link, second.Copy), "no message in flight")
	w.Run()
	require.Len(t, *deliveries, 2)
	require.Equal(t, 3, (*deliveries)[1].Value)
}
