package adversary

import (
	"time"

	"lightcone/internal/search/hunted"
	"lightcone/sim"
)

// Under a steady workload, most faults hit operations that conflict with no other, and the next write hides any damage. So some
// runs of a store have a burst (hunted.Burst). Their faults last from the writes to the end of the silence.

// addBurst gives some ordinary runs a burst, or else only the partitions that suit one. It has its own random stream, so the
// other runs stay as they are.
func (p *Profile) addBurst(s Style, seed uint64) Style {
	const shareOfCuts = 1.0 / 32
	r := sim.NewRand(seed, sim.ForStudy, forBursts)
	switch {
	case !s.isOrdinary(seed) || len(p.nodes) < 2:
	case r.Bool(p.shareOfBursts()):
		if b, fits := p.newBurst(&r); fits {
			s = p.forModel(p.burstStyle(b, &r), seed)
		}
	case !p.store.canBurst && p.model.allows(isolate) && r.Bool(shareOfCuts):
		s = p.forModel(p.cuttingStyle(&r), seed)
	}
	return s
}

// isOrdinary reports whether the style of a seed may give way to another. The special runs are too few to spare any.
func (s *Style) isOrdinary(seed uint64) bool {
	isSpecial := s.Until > 0 || s.Chased != "" || s.Strands || s.Early || s.Noise.Grid > 0
	return !isSpecial && uint32(seed) >= openingSeeds
}

// shareOfBursts returns the share of the ordinary runs that have a burst. Such a run is brief. A leader orders the writes, and so
// leaves less to find.
func (p *Profile) shareOfBursts() float64 {
	switch {
	case !p.store.canBurst:
		return 0
	case p.store.isLeaderless:
		return 0.8
	}
	return 0.125
}

// newBurst returns a random burst, and reports whether the test's own limits leave room for it and for the reads after it.
func (p *Profile) newBurst(r *sim.Rand) (b hunted.Burst, fits bool) {
	b.Writes = 1 + r.IntN(2)
	if needsElection := time.Duration(p.store.servesFrom) > p.Long/2; needsElection {
		b.At = p.store.servesFrom.Add(r.Duration(0, p.Long))
	}
	if scope := p.model.Scope; scope != nil {
		b.At = max(b.At, scope.From)
	}
	usualLength := min(float64(p.longest)*float64(p.eventGap), float64(LongestTimer)) // of a busy protocol, it is less than that below
	silence := min(durationBetween(r, 2*p.Long, 12*p.Long), time.Duration(usualLength))
	b.Until = b.At.Add(silence)
	endsInTime := p.until == 0 || b.Until.Add(silence) <= p.until
	return b, endsInTime && 4*p.longest <= p.maxEvents
}

// burstStyle returns a style with a burst. Most lose all notices, so each server must work out each decision for itself, and may
// get another result.
func (p *Profile) burstStyle(b hunted.Burst, r *sim.Rand) Style {
	const (
		shareOfCuts    = 0.85
		shareOfSilence = 0.85
	)
	s := p.usualStyle(r)
	if r.Bool(shareOfCuts) {
		s = p.cuttingStyle(r)
	}
	holdsUpAll := p.model.hasFIFOLink() && !p.model.allowsLoss(Losses) // a notice would be held, and with it all later messages
	if r.Bool(shareOfSilence) && !holdsUpAll {
		s.silenced = p.store.notices
	}
	s.Burst = b
	s.Until = b.Until
	s.Events = p.longest
	return s
}

// cuttingStyle cuts off the sender of a random message. The servers may be busy for only a few round trips in each timeout, so a
// partition at a random time would seldom split a round. A duplicate arrives while its round is still open.
func (p *Profile) cuttingStyle(r *sim.Rand) Style {
	s := p.newStyle(r, durationBetween(r, p.Long/2, 2*p.Long))
	s.enable(r, heal, isolate, split)
	s.hold = 0.5
	s.reactions = reactionsLike(reaction{move: isolate, chance: between(r, 0.015, 0.15)}, p.types)
	if r.Bool(0.5) {
		s.Noise.Duplicate = between(r, 0.1, 0.8)
	}
	s.Noise.Delay = s.Noise.Latency
	return s
}

// silence blocks the messages of Style.silenced between all servers, until the faults end.
func (a *attack) silence(c *sim.Control) {
	for _, name := range a.style.silenced {
		a.inject(c, sim.Block{Name: a.newName(), Type: name, From: a.servers, To: a.servers, OneWay: true})
	}
}
