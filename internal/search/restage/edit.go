package restage

import (
	"slices"
	"time"

	"lightcone/internal/search"
	"lightcone/sim"
)

// edit returns the best run without some of its items. Those that stay may grow to make up for them.
func (ref *reference) edit(r *sim.Rand) search.Trial {
	items := slices.Clone(ref.items)
	first, end, cutsPrefix := ref.itemsToRemove(r)
	from := items[min(first, len(items)-1)].start() // until then, the run stays as it is
	removed := slices.Clone(items[first:end])
	items = slices.Delete(items, first, end)

	changes := r.IntN(3)
	if len(removed) == 0 {
		changes++
	}
	for ; changes > 0 && len(items) > 0; changes-- {
		i := min(max(first+r.IntN(4)-2, 0), len(items)-1) // a neighbor
		if r.Bool(0.3) {
			i = r.IntN(len(items))
		}
		if grown := ref.grown(items[i], removed, r); grown != nil {
			from = min(from, items[i].start(), grown[0].Time)
			items[i] = item{outage: grown, isPlain: true}
		}
	}

	reseeds := cutsPrefix || r.Bool(0.75)
	if cutsPrefix {
		from = 0
	}
	t := ref.trialWith(items, from, reseeds, r)
	if cutsPrefix && len(t.Faults) > 0 { // the protocol may need to start first
		skipped := max(t.Faults[0].Time.Add(-r.Duration(0, 2*ref.timeout)), 0)
		t.Faults = search.Retimed(t.Faults, func(at sim.Time) sim.Time { return at - skipped })
		t.Until = max(t.Until-skipped, ref.shortest, 1)
	}
	return t
}

// itemsToRemove returns a range of the items. search.Minimize is better at removing a few of many, so those lose a prefix.
func (ref *reference) itemsToRemove(r *sim.Rand) (first, end int, isPrefix bool) {
	n := len(ref.items)
	upTo := func(most int) int { return min(int(between(r, 1, time.Duration(most))), n) }
	switch percent := r.IntN(100); {
	case percent < 25 || n > manyFaults:
		return 0, n - upTo(min(n, 3*manyFaults)), true
	case percent < 40: // a run of the same size may have more slack
		first = r.IntN(n)
		return first, first, false
	}
	count := upTo(n / 3)
	first = r.IntN(n - count + 1)
	return first, first + count, false
}

// trialWith returns the best trial with other items, which differ from its own only from a time on.
func (ref *reference) trialWith(items []item, from sim.Time, reseeds bool, r *sim.Rand) search.Trial {
	t := ref.Trial
	t.MessageFaults = []sim.MessageName{}
	var outages []sim.Schedule
	for _, item := range items {
		// Reseeding renames the later messages, so those need an outage in their place.
		if m := item.message; m != nil && (item.outage == nil || m.At < from || !reseeds && r.Bool(0.5)) {
			t.MessageFaults = append(t.MessageFaults, m.Name)
			continue
		}
		outage := slices.Clone(item.outage)
		if item.isPlain {
			for i := range outage {
				outage[i].Action = numbered(outage[i].Action, len(outages))
			}
		}
		outages = append(outages, outage)
	}
	t.Faults = search.Merge(outages...)
	if reseeds {
		t = t.Branched(max(from-1, 0), r.Uint64()>>32)
	}
	t.Until = ref.Outcome.End.Add(r.Duration(0, ref.timeout)) + 1
	return t
}

// grown returns a changed copy of an item's outage, or nil.
func (ref *reference) grown(i item, removed []item, r *sim.Rand) sim.Schedule {
	if !i.isPlain {
		return nil
	}
	o := slices.Clone(i.outage)
	switch choice := r.IntN(10); {
	case choice < 4 && len(removed) > 0:
		o = absorbing(o, pick(r, removed).outage, r)
	case choice < 6 && len(o) == 2:
		o = ref.lengthened(o, r)
	case choice < 7:
		o[0].Time = max(o[0].Time.Add(-between(r, ref.latency/2, 2*ref.timeout)), 1)
	case choice < 8 && len(ref.moves) > 0 && ref.isServer(target(o[0].Action)):
		o = withFault(o, aimed(pick(r, ref.moves), target(o[0].Action)))
	default:
		o = withFault(o, ref.widened(o[0].Action, r))
	}
	if slices.ContainsFunc(o, func(e sim.At) bool { return !ref.model.MayInject(e.Action) }) {
		return nil
	}
	return o
}

// withFault returns an outage of another fault, at the same times.
func withFault(o sim.Schedule, fault sim.Action) sim.Schedule {
	o[0].Action = fault
	repair := sim.Undo(fault)
	if repair == nil || len(o) == 1 {
		return o[:1]
	}
	o[1].Action = repair
	return o
}

// lengthened returns an outage that ends just after a later item begins, or not at all.
func (ref *reference) lengthened(o sim.Schedule, r *sim.Rand) sim.Schedule {
	later := slices.IndexFunc(ref.items, func(i item) bool { return i.start() > o[0].Time })
	if later < 0 || r.Bool(0.3) {
		return o[:1]
	}
	o[1].Time = pick(r, ref.items[later:]).start() + 1
	return o
}

// widened returns a fault of links that hits more messages, and any other fault as it is.
func (ref *reference) widened(fault sim.Action, r *sim.Rand) sim.Action {
	b, ok := links(fault)
	if !ok {
		return fault
	}
	switch r.IntN(4) {
	case 0:
		b.Type = ""
	case 1:
		b.OneWay = false
	case 2:
		b.To = union(b.To, ref.besides(b.From...))
	default:
		b.From = union(b.From, ref.besides(b.To...))
	}
	return withLinks(fault, b)
}

// absorbing extends an outage over the time of another, which may be nil. If both are of links, it may take the other's links too.
func absorbing(o, other sim.Schedule, r *sim.Rand) sim.Schedule {
	if other == nil {
		return o
	}
	o[0].Time = min(o[0].Time, other[0].Time)
	if hold, ok := o[0].Action.(sim.Hold); ok { // it must also catch the later messages
		hold.For = 0
		o[0].Action = hold
	}
	if neverEnds := len(other) == 1 && sim.Undo(other[0].Action) != nil; neverEnds {
		o = o[:1]
	} else if len(o) == 2 {
		o[1].Time = max(o[1].Time, other[len(other)-1].Time)
	}
	own, isOfLinks := links(o[0].Action)
	others, isAlike := links(other[0].Action)
	if isOfLinks && isAlike && r.Bool(0.7) {
		o[0].Action = withLinks(o[0].Action, joined(own, others))
	}
	return o
}
