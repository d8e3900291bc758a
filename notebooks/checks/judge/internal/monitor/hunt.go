package monitor

import (
	"slices"
	"testing"
	"time"

	"lightcone/internal/search/hunted"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// Hunt is the part of a stage in which simtest.Hunt chooses the faults. It finds mistakes that the stage's author did not foresee.
type Hunt struct {
	Config   sim.Config
	Crashes  bool
	Events   uint64                      // the budget
	Monitor  func(*Findings) HuntMonitor // creates the monitor of one run
	Recovery string                      // the liveness property of a run in which all faults end
}

// HuntMonitor checks one run of a hunt, which has no deadlines.
type HuntMonitor interface {
	sim.Observer
	// Settle is called once, when the faults have ended except for those of the lost servers.
	Settle(v sim.View, lost []sim.NodeID)
	// Recovered returns nil if the other servers have made progress since then.
	Recovered(v sim.View) error
}

// huntedRun is the observer of one run.
type huntedRun struct {
	HuntMonitor
	found *Findings
}

func runOf(v sim.View) *huntedRun { return hunted.Of(v).Observer.(*huntedRun) }

func (h *Hunt) run(t testing.TB, invariants []string) {
	t.Helper()
	cfg := h.Config
	cfg.Until = sim.Time(6 * time.Second) // a lab's server writes its whole log each time, so long runs would be slow
	cfg.Observers = []sim.Observer{hunted.FreshObserver(func() sim.Observer {
		found := &Findings{}
		return &huntedRun{h.Monitor(found), found}
	})}
	var properties []sim.Property
	for _, name := range invariants {
		if name != h.Recovery { // with a deadline, it is an invariant
			properties = append(properties, invariant(name))
		}
	}
	properties = append(properties, liveness(h.Recovery, false), liveness(ThreeAreEnough, true))
	cfg.Properties = append(properties, cfg.Properties...)
	cfg.Observers = append(cfg.Observers, hunted.FixedOptions{})
	simtest.Hunt(t, cfg, simtest.HuntOptions{
		Also:            simtest.LastingFaults,
		NoCrashes:       !h.Crashes,
		NoReboots:       true,
		NoClientCrashes: true,
		NoPauses:        true,
		NoSlowWrites:    true,
		NoWallSteps:     true,
		BoundedClocks:   true,
		Settle:          10 * time.Second,
		Events:          h.Events,
	})
}

func invariant(name string) sim.Property {
	return sim.Property{Name: name, Fresh: func() func(sim.View) error {
		var found *Findings
		return func(v sim.View) error {
			if found == nil {
				found = runOf(v).found
			}
			return found.check(name)
		}
	}}
}

// liveness returns the property for the runs in which some servers stay lost, or for the other runs.
func liveness(name string, withLost bool) sim.Property {
	return sim.Property{Name: name, Mode: sim.Eventually, Fresh: func() func(sim.View) error {
		hasSettled := false
		return func(v sim.View) error {
			if hunted.Of(v).Phase != hunted.Settling {
				return errNotReached
			}
			if !hasSettled {
				lost := lostServers(v)
				if withLost != (lost != nil) || isPartlyConnected(v, lost) {
					return nil
				}
				runOf(v).Settle(v, lost)
				hasSettled = true
			}
			return runOf(v).Recovered(v)
		}
	}}
}

func lostServers(v sim.View) (lost []sim.NodeID) {
	for id := range sim.NodeID(Servers) {
		if v.Excused(id) {
			lost = append(lost, id)
		}
	}
	return lost
}

// isPartlyConnected reports whether a lost server can still send to another server. The labs promise no progress then, since
// Raft would need pre-votes and a leader that checks its quorum.
func isPartlyConnected(v sim.View, lost []sim.NodeID) bool {
	for _, id := range lost {
		hearsIt := func(other sim.NodeID) bool { return v.Connected(id, other) }
		if v.Up(id) && slices.ContainsFunc(Survivors(lost), hearsIt) {
			return true
		}
	}
	return false
}
