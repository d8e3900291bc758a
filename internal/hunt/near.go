package hunt

import (
	"slices"
	"time"

	"lightcone/internal/search"
	"lightcone/internal/search/abstract"
	"lightcone/sim"
)

// near returns a variation of the run t that diverges when t reached the state v, or shortly before, and then runs for
// a while longer. The variation makes one change: new random choices, new faults, an extra fault at that moment, one
// fault fewer, or a fault that ends sooner. New faults are of the kinds that the scenario samples.
func near(t search.Trial, v abstract.Visit, r *sim.Rand) (search.Trial, error) {
	s := settingsOf(t)
	t.Edited = true
	if r.Bool(0.3) { // the deciding random choice may have come shortly before
		v.Time -= sim.Time(r.Duration(0, time.Duration(v.Time)>>(2+r.IntN(6))))
	}
	at, seed := v.Time+1, r.Uint64()>>32
	if d := sim.Time(s.Scenario.Duration); d > 0 {
		t.Until = min(d, at+d/4)
	}
	plan, err := s.Scenario.DrawFaults(seed)
	if err != nil {
		return t, err
	}
	other := plan.Schedule()
	// A fault that occurs with two different seeds is scheduled by the scenario, and must be kept.
	stated := func(o sim.Schedule, in sim.Schedule) bool {
		return slices.ContainsFunc(in, func(e sim.At) bool { return e.Time == o[0].Time })
	}
	all := search.Outages(t.Faults)
	next := search.Begun(all, at)
	switch r.IntN(8) {
	case 0:
		return t.Branched(at, seed), nil
	case 1, 2:
		t, err = resampled(t, at, seed)
		return t.Branched(at, seed), err
	case 3:
		if next < len(all) && !stated(all[next], other) {
			all[next] = nil
		}
	case 4:
		for _, i := range r.Perm(next) {
			if o := all[i]; o[len(o)-1].Time > at && !s.Rigid() {
				all[i] = search.Retimed(o, func(u sim.Time) sim.Time { return min(u, at) })
				break
			}
		}
	default:
		drawn := slices.DeleteFunc(search.Outages(other), func(o sim.Schedule) bool { return stated(o, t.Faults) })
		all = append(all, inject(t, drawn, v, r))
	}
	t.Faults = search.Merge(all...)
	return t.Branched(at, seed), nil
}

// inject picks one of the given outages and moves it to v.Time, when a rare state was reached, or a little later. It
// prefers outages of v.Node. It returns nil if there are no outages, or if the moved one would start or end outside the
// times of the budget.
func inject(t search.Trial, from []sim.Schedule, v abstract.Visit, r *sim.Rand) sim.Schedule {
	if own := slices.DeleteFunc(slices.Clone(from), func(o sim.Schedule) bool { return !targets(o, v.Node) }); len(own) > 0 && r.Bool(0.6) {
		from = own
	}
	if len(from) == 0 {
		return nil
	}
	o := from[r.IntN(len(from))]
	by := v.Time.Add(1+r.Duration(0, time.Duration(t.Until)>>(6+r.IntN(10)))) - o[0].Time
	o = search.Retimed(o, func(u sim.Time) sim.Time { return u + by })
	if b := settingsOf(t).Scenario.Budget; b != nil {
		early := o[0].Time < sim.Time(b.From)
		late := b.Healed != nil && o[len(o)-1].Time > sim.Time(*b.Healed)
		if early || late {
			return nil
		}
	}
	return adopted(t, o, r.Uint64())
}
