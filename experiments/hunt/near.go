package hunt

import (
	"slices"
	"time"

	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/abstract"
)

// near returns a variation of the run t that diverges when t reached the state v, or shortly before, and then runs for
// a while longer. The variation makes one change: new random choices, new faults, an extra fault at that moment, one
// fault fewer, or a fault that ends sooner. New faults are of the kinds that the scenario samples.
func (t trial) near(v abstract.Visit, r *sim.Rand) (trial, error) {
	t.edited = true
	if r.Bool(0.3) { // the deciding random choice may have come shortly before
		v.Time -= sim.Time(r.Duration(0, time.Duration(v.Time)>>(2+r.IntN(6))))
	}
	at, seed := v.Time+1, r.Uint64()>>32
	if d := sim.Time(t.Scenario.Duration); d > 0 {
		t.Until = min(d, at+d/4)
	}
	other, err := t.Scenario.DrawFaults(seed)
	if err != nil {
		return t, err
	}
	// A fault that occurs with two different seeds is scheduled by the scenario, and must be kept.
	stated := func(o fault.Plan, in fault.Plan) bool {
		return slices.ContainsFunc(in, func(e sim.At) bool { return e.Time == o[0].Time })
	}
	all := outages(t.Faults)
	next := begun(all, at)
	switch r.IntN(8) {
	case 0:
		return t.branched(at, seed), nil
	case 1, 2:
		return t.anew(at, seed)
	case 3:
		if next < len(all) && !stated(all[next], other) {
			all[next] = nil
		}
	case 4:
		for _, i := range r.Perm(next) {
			if o := all[i]; o[len(o)-1].Time > at && !t.Rigid() {
				all[i] = retimed(o, func(u sim.Time) sim.Time { return min(u, at) })
				break
			}
		}
	default:
		drawn := slices.DeleteFunc(outages(other), func(o fault.Plan) bool { return stated(o, t.Faults) })
		all = append(all, t.inject(drawn, v, r))
	}
	t.Faults = fault.Merge(all...)
	return t.branched(at, seed), nil
}

// inject picks one of the given outages and moves it to v.Time, when a rare state was reached, or a little later. It
// prefers outages of v.Node. It returns nil if there are no outages, or if the moved one would last past the time by
// which all faults must be healed.
func (t trial) inject(from []fault.Plan, v abstract.Visit, r *sim.Rand) fault.Plan {
	if own := slices.DeleteFunc(slices.Clone(from), func(o fault.Plan) bool { return !targets(o, v.Node) }); len(own) > 0 && r.Bool(0.6) {
		from = own
	}
	if len(from) == 0 {
		return nil
	}
	o := from[r.IntN(len(from))]
	by := v.Time.Add(1+r.Duration(0, time.Duration(t.Until)>>(6+r.IntN(10)))) - o[0].Time
	o = retimed(o, func(u sim.Time) sim.Time { return u + by })
	if b := t.Scenario.Budget; b != nil && b.Healed != nil && o[len(o)-1].Time > sim.Time(*b.Healed) {
		return nil
	}
	return t.adopted(o, r.Uint64())
}
