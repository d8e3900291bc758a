// Package declared converts the assumptions that a protocol declares to the adversary's model.
package declared

import (
	"slices"

	"lightcone/internal/search/adversary"
	"lightcone/internal/search/adversary/kinds"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Model returns a model in which no run breaks the assumptions. It requests the faults that a declaration can exclude, unless
// this one does. A declaration says nothing of torn writes or lasting faults.
func Model(a declare.Assumptions) *adversary.Model {
	m := &adversary.Model{NeverCrash: slices.Clone(a.StayUp), MaxDelay: a.MaxDelay, MaxOffset: a.MaxOffset}
	for _, k := range kinds.All() {
		switch row := k.Row(); {
		case row.Assumption != nil:
			*row.Assumption.In(m) = Names(a, k)
		case row.ExcludedBy != 0 && !Names(a, k):
			m.Also |= row.Also
		}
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
	return m
}

// Names reports whether Assumptions.Excludes has a failure type that covers a kind of fault.
func Names(a declare.Assumptions, k kinds.Kind) bool { return uint(a.Excludes)&k.Row().ExcludedBy != 0 }

// Excluded returns the kinds of faults that can break the assumptions, even if they keep to StayUp, MaxFaulty and MaxDrift.
func Excluded(a declare.Assumptions) kinds.List {
	m := Model(a)
	return kinds.All().Where(func(k kinds.Kind) bool {
		switch row := k.Row(); {
		case k == kinds.Late:
			return m.MaxDelay > 0
		case k == kinds.Drift:
			return Names(a, k) && m.MaxDrift == 0
		case Names(a, k), k == kinds.CrashRecovery && m.NoCrashes:
			return true
		case row.Assumption != nil:
			return *row.Assumption.In(m)
		default:
			return row.ExcludedBy != 0 && !m.Also.Has(row.Also)
		}
	})
}
