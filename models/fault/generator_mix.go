package fault

import (
	"cmp"
	"iter"
	"slices"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Mix injects random faults: for each one, it picks a kind by weight, a target and a duration. Use Model.Budget to
// limit simultaneous faults, and Model.Until to heal everything by a given time, so that liveness can be checked.
type Mix struct {
	Name  string       // default: mix
	Kinds []Share      // the kinds to pick from
	Nodes []sim.NodeID // the possible targets; nil means all nodes
	Up    dist.Dist    // time between the starts of faults, in ns, regardless of how long they last
	Down  dist.Dist    // the duration of a fault, in ns

	// Group is the maximum number of nodes that one Isolate, Mute or Deafen fault cuts off. It must be less than the
	// number of nodes. Zero means 1.
	Group int

	// Swarm omits each kind from about half of the plans, but never omits all kinds. This finds bugs that one kind of
	// fault would mask (Groce et al., Swarm Testing, ISSTA 2012).
	Swarm bool

	// fitting leaves out the kinds that need a second node if the world has none, instead of rejecting them.
	fitting bool
	// slowOnce skips a slow-disk fault on a disk that is already slow, since the factors would multiply.
	slowOnce bool
}

// Share is a kind of fault and its relative weight in a [Mix].
type Share struct {
	Kind    Kind
	Weight  float64 // 0 means 1
	Effects int     // for Midway: see Renewal
	Degree  Degree  // the severity, for kinds that have one
}

// Validate reports every problem with the generator.
func (l Mix) Validate(nodes int) error {
	l = l.forNodes(nodes)
	p := problems{subject: "Mix"}
	p.name(l.Name)
	if len(l.Kinds) == 0 {
		p.add("Kinds is empty, want at least 1")
	}
	for i, s := range l.Kinds {
		q := problems{subject: "Mix." + element("Kinds", i)}
		q.kind(s.Kind, s.Degree, nodes)
		if !(s.Weight >= 0 && s.Weight <= maxWeight) {
			q.add("Weight is %v, want 0 to %g", s.Weight, maxWeight)
		}
		if s.Effects < 0 || s.Effects > 0 && s.Kind != Midway {
			q.add("Effects is %d, want 0 or more, and 0 unless Kind is midway", s.Effects)
		}
		p.errs = append(p.errs, q.errs...)
	}
	p.nodes("Nodes", l.Nodes, nodes)
	if l.Nodes != nil && len(l.Nodes) == 0 {
		p.add("Nodes is empty, want at least 1, or nil for all")
	}
	p.time("Up", l.Up)
	p.time("Down", l.Down)
	maxGroup := max(nodes, 2) - 1 // a cut leaves a node on the other side, but the default of 1 is always valid
	if l.Group < 0 || l.Group > maxGroup {
		p.add("Group is %d, want 0 to %d", l.Group, maxGroup)
	}
	return p.err()
}

const maxWeight = 1e9

// forNodes returns the mix for a world with the given number of nodes. If l.fitting is set and there is only one node,
// it leaves out the network faults, which need a peer.
func (l Mix) forNodes(nodes int) Mix {
	if l.fitting && nodes < 2 {
		l.Kinds = slices.DeleteFunc(slices.Clone(l.Kinds), func(s Share) bool { return s.Kind.isCut() || s.Kind == OmitSend })
	}
	return l
}

// Outages yields the faults that start in the window w, in time order. For each, it samples a duration, a kind and the
// targets, from random streams that are keyed by the fault's number.
func (l Mix) Outages(w Window) iter.Seq[Outage] {
	l = l.forNodes(w.Nodes)
	return func(yield func(Outage) bool) {
		shares := l.enabledKinds(w)
		slowUntil := map[sim.NodeID]sim.Time{} // when the latest slow-disk fault of each node ends
		for event := range w.arrivals(l.Up, allNodes) {
			r := w.Rand(allNodes, forDetails, uint64(event.number))
			downRand := w.Rand(allNodes, forDown, uint64(event.number))
			to := sampleRepair(event.from, l.Down, &downRand)
			share := pickWeighted(shares, &r)
			effects := r.IntN(share.Effects + 1) // for a crash inside a handler, how many of its effects come first
			x := injection{kind: share.Kind, effects: effects, degree: share.Degree}
			targets := l.sampleTargets(w, share.Kind, &r)
			// Chaos sets slowOnce to skip a disk that is already slow, since the factors would multiply
			// (TestChaosSlowsADiskOnceAtATime). Such a fault has a single target.
			if l.slowOnce && share.Kind == DiskSlow {
				if event.from < slowUntil[targets[0]] {
					continue
				}
				slowUntil[targets[0]] = to
			}
			for _, act := range x.onGroup(w, targets, failureTag(noCause, event.number)) {
				if !yield(Outage{From: event.from, To: to, Action: act}) {
					return
				}
			}
		}
	}
}

// sampleTargets samples the targets of a fault: one node, or for a cut from 1 to l.Group nodes.
func (l Mix) sampleTargets(w Window, kind Kind, r *sim.Rand) []sim.NodeID {
	n := 1
	if kind.isCut() && l.Group > 1 {
		n += r.IntN(l.Group)
	}
	return sampleNodes(w.targets(l.Nodes), n, r)
}

// enabledKinds returns the weighted fault kinds to pick from: all of l.Kinds or, for swarm testing, a random subset.
func (l Mix) enabledKinds(w Window) []Share {
	if !l.Swarm {
		return l.Kinds
	}
	r := w.Rand(allNodes, forSwarm)
	alwaysKept := r.IntN(len(l.Kinds)) // so that the subset is never empty
	var kept []Share
	for i, s := range l.Kinds {
		if r.Bool(0.5) || i == alwaysKept {
			kept = append(kept, s)
		}
	}
	return kept
}

// pickWeighted returns one of the fault kinds at random, with probability proportional to its weight.
func pickWeighted(shares []Share, r *sim.Rand) Share {
	sum := 0.0
	for _, s := range shares {
		sum += s.weight()
	}
	x := float64(r.Float64() * sum) // the conversion prevents a fused multiply-add, whose result differs by platform
	for _, s := range shares {
		x -= s.weight()
		if x < 0 {
			return s
		}
	}
	return shares[len(shares)-1] // rounding has left x at 0 or just above
}

// weight returns the weight, which is 1 by default.
func (s Share) weight() float64 {
	if s.Weight == 0 {
		return 1
	}
	return s.Weight
}

// label returns the generator's name, which keys its random streams.
func (l Mix) label() string { return cmp.Or(l.Name, "mix") }
