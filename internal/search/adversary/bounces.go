package adversary

import (
	"slices"

	"lightcone/sim"
)

// A bounce is a crash just after a handler, and a restart before the next message is likely to arrive. The server has answered,
// and misses nothing, so the only effect is that it forgets what the handler has not stored. Most bounces also hold the messages
// of the node that has asked, in place of the current partition, so that others reach the forgetful server first.

// bounces describes the bounces of a run.
type bounces struct {
	types  []string // a server restarts after it has handled a message of one of these types; nil means no bounces
	chance float64  // the probability of that, for each message
	holds  bool     // the sender of the message is then cut off
}

// Bounces reports whether servers restart right after some messages.
func (s *Style) Bounces() bool { return s.bounces.types != nil }

// addBounces makes some runs bounce the receivers of some message types. It has its own random stream, so the other runs stay as
// they are.
func (p *Profile) addBounces(s Style, seed uint64) Style {
	const (
		shareOfRuns   = 0.0625
		shareOfBursts = 0.5
		shareOfHolds  = 0.8
	)
	var share float64
	switch {
	case len(p.types) == 0 || p.model.NoCrashes || p.model.NoRestarts:
	case s.Burst.Writes > 0:
		share = shareOfBursts
	case s.isOrdinary(seed):
		share = shareOfRuns
	}
	r := sim.NewRand(seed, sim.ForStudy, forBounces)
	if !r.Bool(share) {
		return s
	}
	s.bounces.types = p.someRareTypes(&r)
	s.bounces.chance = between(&r, 0.3, 1)
	if r.Bool(shareOfHolds) && !p.model.isAlwaysBounded() {
		s.bounces.holds = true
		s.hold = 1
	}
	return s
}

// bouncer is the trigger that carries out the bounces of a style.
type bouncer struct{ *attack }

// Wants implements sim.Trigger.
func (a bouncer) Wants(k sim.Kind) bool { return k == sim.Deliver }

// Fire implements sim.Trigger. The world applies the result after the handler.
func (a bouncer) Fire(_ sim.View, e *sim.Event) sim.Action {
	b := &a.style.bounces
	server := e.To
	sender := e.From
	isKnownLink := sender != server && int(server) < len(a.servers) && int(sender) < len(a.nodes) // a scope may leave clients out
	if a.guard.ended || !isKnownLink || !slices.Contains(b.types, a.guard.typeNames.of(e.Value)) || !a.rand.Bool(b.chance) {
		return nil
	}
	return step(func(c *sim.Control) {
		a.crashFor(c, sim.Crash{Node: server}, 1+a.style.Noise.Latency/64)
		if b.holds {
			a.repartition(c, []sim.Cut{{From: []sim.NodeID{sender}, To: a.besides(sender)}})
		}
		c.Arm(a) // a trigger fires only once
	})
}
