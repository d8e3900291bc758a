package sim_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestEachNodeAppliesToAPropertyThatAsksFaultsEnded(t *testing.T) {
	verdictIfReachedBy := func(reaches func(v sim.View, id sim.NodeID) bool) sim.Verdict {
		p := sim.Property{
			Name: "progress", Mode: sim.Eventually,
			Check: func(v sim.View) error {
				if !v.FaultsEnded() || v.Now() < at(2) {
					return errNotYet
				}
				return nil
			},
			EachNode: func(v sim.View, id sim.NodeID) error {
				if !reaches(v, id) {
					return errNotYet
				}
				return nil
			},
		}
		return run(t, sim.Config{Nodes: 2, New: tickers, Until: at(10), Properties: []sim.Property{p}}).Verdict
	}
	require.Equal(t, sim.Liveness, verdictIfReachedBy(func(_ sim.View, id sim.NodeID) bool { return id == 0 }))
	require.Equal(t, sim.Pass, verdictIfReachedBy(func(v sim.View, _ sim.NodeID) bool { return v.Now() == at(5) }),
		"a node need reach the goal only once")
}

func TestFaultsHaveNotEndedAtACrashInAHandler(t *testing.T) {
	var notEnded []sim.Time
	record := sim.Property{Name: "record", Check: func(v sim.View) error {
		if !v.FaultsEnded() {
			notEnded = append(notEnded, v.Now())
		}
		return nil
	}}
	cfg := sim.Config{New: cast(ticking(5*unit, 1, persistTick), &ticker{}), Until: at(10), Properties: []sim.Property{record}}
	underFaults(t, cfg, after(1, sim.CrashDuring{}))
	require.Equal(t, []sim.Time{at(1), at(5)}, notEnded)
}
