package search

import (
	"cmp"
	"slices"

	"lightcone/internal/search/shrink"
	"lightcone/sim"
)

// Outages splits faults into outages, ordered by their start. An outage is a fault together with its repair.
func Outages[P ~[]sim.At](faults P) []P {
	var all []P
	for _, places := range shrink.Outages(faults) {
		one := make(P, len(places))
		for i, k := range places {
			one[i] = faults[k]
		}
		all = append(all, one)
	}
	return all
}

// Merge is the inverse of [Outages]. Its result is never nil.
func Merge[P ~[]sim.At](outages ...P) P {
	all := append(P{}, slices.Concat(outages...)...)
	slices.SortStableFunc(all, func(a, b sim.At) int { return cmp.Compare(a.Time, b.Time) })
	return all
}

// Begun returns the number of outages that start before t.
func Begun[P ~[]sim.At](outages []P, t sim.Time) int {
	if i := slices.IndexFunc(outages, func(o P) bool { return o[0].Time >= t }); i >= 0 {
		return i
	}
	return len(outages)
}

// Before returns a copy of the entries that come before t.
func Before[P ~[]sim.At](p P, t sim.Time) P {
	return slices.DeleteFunc(slices.Clone(p), func(e sim.At) bool { return e.Time >= t })
}

// Retimed returns a copy of the entries with their times mapped by the function at, which must preserve their order.
func Retimed[P ~[]sim.At](p P, at func(sim.Time) sim.Time) P {
	p = slices.Clone(p)
	for i := range p {
		p[i].Time = at(p[i].Time)
	}
	return p
}
