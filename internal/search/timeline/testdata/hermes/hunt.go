package hermes

import (
	"fmt"
	"testing"

	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// progress: after the faults, every client completes ten more operations.
func progress() func(sim.View) error {
	start := map[sim.NodeID]int{}
	return func(v sim.View) (err error) {
		for id := range sim.NodeID(v.Nodes()) {
			if c, ok := v.Process(id).(*kv.Client); ok {
				if _, seen := start[id]; !seen {
					start[id] = c.Counts.OK
				}
				if c.Counts.OK < start[id]+10 {
					err = fmt.Errorf("%v completed %d operations", id, c.Counts.OK-start[id])
				}
			}
		}
		return err
	}
}

// Hunt hunts the store. Even with the defaults, a replica that restarts can give two writes the same timestamp.
func Hunt(t testing.TB, p Params) {
	cfg := sim.Config{
		Nodes:      4,
		New:        New(p),
		Properties: []sim.Property{{Name: "progress", Mode: sim.Eventually, Fresh: progress}},
	}
	simtest.Hunt(t, kv.WithClients(cfg, kv.Clients{}), simtest.HuntOptions{Also: simtest.Everyday, NoDuplicates: true, MaxDrift: 1000})
}
