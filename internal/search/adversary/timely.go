package adversary

import (
	"time"

	"lightcone/sim"
)

// A pause or a slow write would make a message late. While Model.MaxDelay holds, there is therefore no pause, and a write is too
// brief to matter to the bound. It is not instant, though: a crash can still lose it. Model.Untimely lifts this rule.

// timely returns those of Pauses and SlowWrites that must not make a message late.
func (m *Model) timely() Faults {
	if m.MaxDelay == 0 {
		return 0
	}
	return (Pauses | SlowWrites) &^ m.Untimely
}

// Requested returns the faults of Also that the model's runs can have.
func (m *Model) Requested() Faults {
	if m.isAlwaysBounded() {
		return m.Also &^ (m.timely() & Pauses)
	}
	return m.Also
}

// hasOnlyBriefWrites reports whether the model requests slow writes, but never allows one that makes a message late.
func (m *Model) hasOnlyBriefWrites() bool {
	return m.Also.Has(SlowWrites) && m.isAlwaysBounded() && m.timely().Has(SlowWrites)
}

// endsWhenStable reports whether the pauses or the slow writes must end at Conditions.Stable.
func (m *Model) endsWhenStable(f Faults) bool { return m.Stabilizes && m.timely().Has(f) }

// delayOf returns Pauses for an action that holds up a node, SlowWrites for one that holds up its disk, and otherwise 0.
func delayOf(a sim.Action) Faults {
	switch a.(type) {
	case sim.Pause, sim.Slow:
		return Pauses
	case sim.SlowDisk, sim.FullDisk:
		return SlowWrites
	}
	return 0
}

// BriefWrite returns the length of a write that a crash can interrupt, but that does not make a message late.
func (m *Model) BriefWrite() time.Duration { return m.MaxDelay / 1000 }

// writeLatency returns the latency of a write that begins now, given its usual latency and the time that the adversary would
// add. It keeps a slow write from outlasting the stabilization time.
func (g *Guard) writeLatency(now sim.Time, id sim.NodeID, usual, added time.Duration) time.Duration {
	if !g.model.endsWhenStable(SlowWrites) {
		return usual + added
	}
	longest := usual + max(g.conditions.Stable.Sub(now), g.model.BriefWrite())
	if factor := g.slowdownOf(id); factor > 1 { // the world multiplies the result by it
		longest = max(time.Duration(float64(longest)/factor), 1)
	}
	return min(usual+added, longest)
}

// slowdownOf returns the factor by which the active faults slow a node's disk.
func (g *Guard) slowdownOf(id sim.NodeID) float64 {
	product := 1.0
	for _, a := range g.unhealed {
		switch a := a.(type) {
		case sim.SlowDisk:
			if a.Node == id {
				product = float64(product * a.Factor)
			}
		case sim.Slow:
			if a.Node == id {
				product = float64(product * a.Factor)
			}
		}
	}
	return product
}

// addBriefWrites gives some runs writes that a crash can lose, if the model has only brief ones. Little happens during such a
// write by chance, so these runs make messages arrive together, and aim their crashes. The function has its own random stream,
// so the other runs stay as they are.
func (p *Profile) addBriefWrites(s Style, seed uint64) Style {
	share := 0.125
	if !p.Writes {
		share = 0.02 // the pilot runs may have missed a rare branch
	}
	r := sim.NewRand(seed, sim.ForStudy, forBriefWrites)
	isSpecial := s.calm || s.Strands || s.Until > 0 || s.Chased != "" // there are too few such runs to spare any
	if !p.model.hasOnlyBriefWrites() || isSpecial || !r.Bool(share) {
		return s
	}
	if s.Disk.Latency == 0 { // otherwise TornWrites has made the writes brief
		const longestPerMean = 12 // see about
		s.Disk = Disk{Latency: max(p.model.BriefWrite()/longestPerMean, 1), Slow: 1}
	}
	if r.Bool(0.5) {
		s.Noise.Grid = p.model.MaxDelay / 2
	} else { // a late duplicate arrives at the bound, together with its original
		s.Noise.Edge = Edge{Share: 1}
		s.Noise.Duplicate = between(&r, 0.1, 1)
	}
	s.crashOnLeak = between(&r, 0.2, 1)
	if r.Bool(0.3) {
		s.crashOnWrite = between(&r, 0.02, 0.5)
	}
	return s
}

// leakWatch is the trigger that crashes a node which has sent a message while a write is in flight. The message may promise
// what the crash then loses.
type leakWatch struct{ *attack }

// Wants implements sim.Trigger.
func (leakWatch) Wants(k sim.Kind) bool { return k == sim.Send }

// Fire implements sim.Trigger.
func (a leakWatch) Fire(v sim.View, e *sim.Event) sim.Action {
	id := e.From
	if a.guard.ended || id == e.To || v.Unsynced(id) == 0 || !a.rand.Bool(a.style.crashOnLeak) {
		return nil
	}
	return step(func(c *sim.Control) {
		a.crashWhileWriting(c, id)
		c.Arm(a) // a trigger fires only once
	})
}
