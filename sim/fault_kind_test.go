package sim_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// powerCycle is an action that states its class.
type powerCycle struct{ say }

func (powerCycle) Classify() (string, sim.FaultClass) { return "power cycle", sim.ClassCrash }

func TestOwnActionIsAnotherFaultUnlessItStatesItsClass(t *testing.T) {
	_, class := sim.Classify(struct{ sim.Crash }{})
	require.Equal(t, sim.ClassOther, class)

	name, class := sim.Classify(powerCycle{})
	require.Equal(t, "power cycle", name)
	require.Equal(t, sim.ClassCrash, class)
}

func TestEveryFailpointEffectHasAClass(t *testing.T) {
	for _, how := range sim.FailpointEffects() {
		_, class := sim.Classify(sim.Failpoints{How: how})
		require.NotEqual(t, sim.ClassOther, class, how)
	}
}

func TestEventCarriesItsActionAndStaysComparable(t *testing.T) {
	omit := sim.OmitSends{Name: "x", Node: 1, P: 1, Peers: []sim.NodeID{0}}
	ask := sim.Ask{Node: 1, Operation: "transfer", With: []sim.NodeID{0}}
	rec := &recording{}
	run(t, sim.Config{
		Nodes:     2,
		New:       func(sim.NodeID) sim.Process { return &pulse{} },
		Until:     at(9),
		Faults:    []sim.Fault{sim.Schedule{{at(1), omit}, {at(2), ask}, {at(3), say{1, "crash n1"}}, {at(4), sim.Heal{}}}},
		Observers: []sim.Observer{rec},
	})
	var got []sim.Action
	for _, e := range rec.of(sim.Custom) {
		copied := e
		require.True(t, e == copied)
		got = append(got, e.Action())
	}
	require.Equal(t, []sim.Action{omit, ask, nil, sim.Heal{Name: "x"}}, got)
}

func TestActionFormatLeavesOutOnlyWhatItIsTold(t *testing.T) {
	a := sim.OmitSends{Name: "n1", Node: 1, P: 1, Peers: []sim.NodeID{0, 10}}
	host := func(id sim.NodeID) string { return "h" + id.String() }
	require.Equal(t, "omit sends of hn1 to {hn0 hn10} with 1 as n1", sim.ActionFormat{Names: host}.Text(a))
	require.Equal(t, "omit sends to {n0 n10} with 1", sim.ActionFormat{NoName: true, NoNode: true}.Text(a))
}
