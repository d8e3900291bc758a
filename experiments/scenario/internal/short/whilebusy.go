package short

import (
	"fmt"
	"slices"
	"time"

	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
)

// A Step is a send or a delivery, by a node that then has a role.
type Step struct {
	At   time.Duration
	Node int
	Role string
}

// HasUntimedFault reports whether a value has a fault such as {crash: 0}, whose time the expansion would choose.
func HasUntimedFault(v *document.Value) (has bool) {
	v.Each(func(part *document.Value) { has = has || kindKey(part) != nil && !hasTime(part) })
	return has
}

// whileBusy moves each fault without a time into the middle of its target's messages, if the protocol would have fallen silent
// before the usual time. All seeds get the same time. Clients keep a store busy, so it needs no trial.
func (x *expander) whileBusy() {
	p, ok := x.Protocol(x.root)
	if len(x.untimed) == 0 || !ok || p.Serves || len(x.Problems) > 0 || !x.has(faultsWhileBusy) {
		return
	}
	faults := x.root.Get("faults").Items
	calm := x.root.Clone()
	remove(calm, document.Sections()...)
	others := calm.Get("faults")
	for _, i := range slices.Backward(x.untimed) {
		others.Items = slices.Delete(others.Items, i, i+1)
	}
	usual := durationOf(faults[x.untimed[0]].Get("at")) // 0 without a duration
	steps := x.Activity(calm, usual)
	if len(steps) == 0 {
		return
	}
	times := map[int]string{} // by written index
	for _, i := range x.untimed {
		path := document.Element("faults", i)
		written := x.writtenIndexes[i]
		if times[written] == "" {
			times[written] = amount.Short(middleOf(timesOfTargets(steps, faults[i])))
			x.Measured = append(x.Measured, document.Element("faults", written)+".at="+times[written])
		}
		at := times[written]
		remove(faults[i], "at")
		add(faults[i], "at", generated(at, faults[i]))
		x.Derived = slices.DeleteFunc(x.Derived, func(s string) bool { return s == timeSentence(path, amount.Short(usual)) })
		x.Derived = append(x.Derived, timeSentence(path, at))
	}
	if x.root.Get("vary") == nil { // each point of a sweep has its own time
		x.open("faults")
	}
}

// timesOfTargets returns the different times at which the targets of a fault take a step, or at which any node does if they
// take none. It returns at least two.
func timesOfTargets(steps []Step, fault *document.Value) []time.Duration {
	var own, all []time.Duration
	byRole := false
	for _, s := range steps {
		all = append(all, s.At)
		for _, target := range targetsOf(fault) {
			if target.Raw == s.Role || target.Raw == fmt.Sprint(s.Node) {
				own = append(own, s.At)
				byRole = target.Raw == s.Role
			}
		}
	}
	if own == nil {
		own = all
	}
	own = slices.Compact(own)
	switch {
	case len(own) > 1:
		return own
	case byRole: // the node may have taken the role only in that step
		return []time.Duration{own[0], all[len(all)-1]}
	}
	return []time.Duration{0, own[0]}
}

// middleOf returns a round time between the middle two of some times.
func middleOf(times []time.Duration) time.Duration {
	before := times[len(times)/2-1]
	after := times[len(times)/2]
	middle := (before + after) / 2
	if round := rounded(middle); before < round && round < after {
		return round
	}
	return middle
}
