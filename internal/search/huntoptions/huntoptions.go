// Package huntoptions states the model of a declared protocol as options of package simtest.
package huntoptions

import (
	"slices"

	"lightcone/internal/search/adversary"
	"lightcone/internal/search/adversary/declared"
	"lightcone/internal/search/adversary/kinds"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// ForHunt returns the options under which simtest.Hunt injects the faults of declared.Model into some number of servers.
func ForHunt(a declare.Assumptions, servers int) simtest.HuntOptions {
	m := declared.Model(a)
	o := shared(a, m)
	o.ReliableLinks = m.ReliableLinks
	o.FIFOLinks = m.FIFOLinks
	o.NoDuplicates = m.NoDuplicates
	o.NoDuplicatesOf = m.NoDuplicatesOf
	o.NoCrashes = m.NoCrashes
	o.NoRestarts = m.NoRestarts
	o.NoPauses = !m.Also.Has(adversary.Pauses)
	o.NoSlowWrites = !m.Also.Has(adversary.SlowWrites)
	o.NoWallSteps = !m.Also.Has(adversary.WallSteps)
	o.BoundedClocks = m.BoundedClocks
	o.MaxDelay = m.MaxDelay
	o.Stabilizes = m.Stabilizes
	o.Also = simtest.FaultSet(m.Untimely)

	// The declared bound is on all faulty nodes of a whole run. The options bound the liars and the nodes that are down at once,
	// each by itself.
	switch {
	case m.Also.Has(adversary.Lies):
		o.Also |= simtest.Lies
		o.MaxFaulty = m.MaxFaulty
		o.NeverCrash = allBut(m.MaxFaulty, servers, m.NeverCrash)
	case m.CrashesAreFaulty && !m.NoCrashes:
		o.MaxDown = m.MaxFaulty
		o.Recovering = hasCrashed
	}
	return o
}

// ForTolerates returns the bounds for simtest.Tolerates, which tries every kind of fault, even if the declaration excludes it.
func ForTolerates(a declare.Assumptions) simtest.HuntOptions {
	m := declared.Model(a)
	o := shared(a, m)
	o.MaxFaulty = m.MaxFaulty
	o.Also = simtest.LastingFaults
	unclaimed := kinds.Tolerated().Where(declared.Excluded(a).Has)
	if m.Also.Has(adversary.Lies) { // a liar may omit messages even if links must be reliable
		unclaimed = unclaimed.Without(kinds.Omissions)
	}
	o.Unclaimed = unclaimed.Names()
	if declared.Names(a, kinds.Lost) { // otherwise the bound is the lifetime of a message, which may exceed all timeouts
		o.MaxDelay = m.MaxDelay
	}
	return o
}

// shared returns the options that hold whichever kinds of faults a run has.
func shared(a declare.Assumptions, m *adversary.Model) simtest.HuntOptions {
	return simtest.HuntOptions{
		NeverCrash:      m.NeverCrash,
		NoReboots:       declared.Names(a, kinds.Reboots),
		NoClientCrashes: declared.Names(a, kinds.ClientCrashes),
		MaxDrift:        m.MaxDrift,
		MaxOffset:       m.MaxOffset,
	}
}

// hasCrashed reports whether a node that is up has crashed earlier in the run.
func hasCrashed(v sim.View, id sim.NodeID) bool { return v.Incarnation(id) > 0 }

// allBut returns all servers except the first few that may crash.
func allBut(few, servers int, neverCrash []sim.NodeID) (others []sim.NodeID) {
	for id := range sim.NodeID(servers) {
		if few > 0 && !slices.Contains(neverCrash, id) {
			few--
			continue
		}
		others = append(others, id)
	}
	return others
}
