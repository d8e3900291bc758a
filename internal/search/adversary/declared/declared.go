// Package declared converts the assumptions that a protocol declares to the adversary's model. No other part of a hunt reads
// declare.Assumptions.
package declared

import (
	"slices"

	"lightcone/internal/search/adversary"
	"lightcone/internal/search/adversary/kinds"
	"lightcone/internal/search/hunted"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Model returns the model of a hunt in which the user has requested no further faults. No run breaks the assumptions. A
// declaration says nothing of torn writes or lasting faults.
func Model(a declare.Assumptions) *adversary.Model {
	m := widest(a)
	m.Also &= Hunted(a).Also()
	if m.MaxDelay > 0 { // the declared bound is on messages alone, and does not rule out pauses
		m.Untimely = m.Also & adversary.Pauses
	}
	return m
}

// widest returns the model with all faults that a declaration can exclude, unless this one does.
func widest(a declare.Assumptions) *adversary.Model {
	m := &adversary.Model{NeverCrash: slices.Clone(a.StayUp), MaxDelay: a.MaxDelay, MaxOffset: a.MaxOffset}
	for _, k := range kinds.All() {
		switch row := k.Row(); {
		case row.Assumption != nil:
			*row.Assumption.In(m) = Names(a, k)
		case row.ExcludedBy != 0 && !Names(a, k):
			m.Also |= row.Also
		}
	}
	if a.Excludes&declare.Duplicates == hunted.DuplicateRequests {
		m.NoDuplicates = false
		m.NoDuplicatesOf = []string{"Request"}
	}
	if m.BoundedClocks {
		m.MaxDrift = min(a.MaxDrift, sim.MaxDrift)
	}
	if a.MaxDelay > 0 && a.StableFrom > 0 {
		m.Stabilizes = true
		m.StableBy = a.StableFrom
		m.ReliableLinks = false // the declaration excludes loss only from that time on
	}
	if a.Excludes&declare.TooManyFaulty != 0 {
		m.MaxFaulty = a.MaxFaulty
		m.CrashesAreFaulty = true
		if a.MaxFaulty == 0 {
			m.NoCrashes = true
			m.Also &= adversary.Pauses | adversary.WallSteps | adversary.SlowWrites
		}
	}
	if a.MaxOutage > 0 { // the guard cannot bound an outage, so there are none
		m.NoCrashes = true
		m.ReliableLinks = true
		m.Also &= adversary.WallSteps | adversary.SlowWrites
	}
	m.Reboots = !Names(a, kinds.Reboots)
	m.CrashClients = !Names(a, kinds.ClientCrashes) && !m.NoRestarts // the workload would end with the last client
	m.SparesClients = true
	return m
}

// Names reports whether Assumptions.Excludes has a failure type that covers a kind of fault.
func Names(a declare.Assumptions, k kinds.Kind) bool { return uint(a.Excludes)&k.Row().ExcludedBy != 0 }

// Excluded returns the kinds of faults that can break the assumptions, even if they keep to StayUp, MaxFaulty and MaxDrift.
func Excluded(a declare.Assumptions) kinds.List {
	m := widest(a)
	return kinds.All().Where(func(k kinds.Kind) bool {
		switch row := k.Row(); {
		case k == kinds.Late:
			return m.MaxDelay > 0
		case k == kinds.Drift:
			return Names(a, k) && m.MaxDrift == 0
		case Names(a, k), k == kinds.CrashRecovery && m.NoCrashes:
			return true
		case k == kinds.Reboots, k == kinds.ClientCrashes:
			return m.NoCrashes || m.NoRestarts
		case row.Assumption != nil:
			return *row.Assumption.In(m)
		default:
			return row.ExcludedBy != 0 && !m.Also.Has(row.Also)
		}
	})
}

// Hunted returns the kinds of faults that a hunt injects unless the user requests more.
func Hunted(a declare.Assumptions) kinds.List {
	m := widest(a)
	excluded := Excluded(a).Without(kinds.Late) // a message can be late within MaxDelay
	if m.Stabilizes && !m.ReliableLinks {       // a partition can end before the network is stable
		excluded = excluded.Without(kinds.Partitions)
	}
	boundsLiars := m.CrashesAreFaulty
	return kinds.All().Without(excluded...).Where(func(k kinds.Kind) bool {
		return k.Row().WhyNotByDefault == "" || k == kinds.Lies && boundsLiars
	})
}
