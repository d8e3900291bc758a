package adversary

import (
	"math/bits"
	"time"

	"lightcone/sim"
)

// Some bugs need a long history that no timer announces, such as a log that is compacted at its 1,000th entry. After the
// first few seeds, a hunt therefore goes in rounds, and each round begins with long runs. Longer runs are rarer, so that
// all of them take about a tenth of the work, whatever the budget.
const (
	openingSeeds  = 40 // a shallow bug fails in these first, and a short run is cheaper to minimize
	seedsPerRound = 256

	// mostFaultyEvents leaves room for the check of liveness, which may take ten times as long as the faults.
	mostFaultyEvents = 128_000
	// mostLongTime keeps that multiple of a run's length within the range of sim.Time.
	mostLongTime = sim.Time(10 * 365 * 24 * time.Hour)
)

// SeedsForLongRuns is the number of seeds after which a hunt has had long runs, with and without faults, and a run with
// simultaneous arrivals.
const SeedsForLongRuns = openingSeeds + tiedTurn

// The turns of the special runs in a round.
const (
	calmTurn = iota
	faultyTurn
	tiedTurn

	tiedEvery = 16
)

// Style returns the style of a seed in a hunt. The profile must come from [Learn].
func (p *Profile) Style(seed uint64) Style {
	s := p.BasicStyle(seed)
	position := uint32(seed) // the upper half selects a range of seeds
	if position < openingSeeds {
		return s
	}
	round := (position-openingSeeds)/seedsPerRound + 1
	turn := (position - openingSeeds) % seedsPerRound
	rarity := bits.TrailingZeros32(round) // each value is half as frequent as the one before
	r := sim.NewRand(seed, sim.ForStudy, forRound)
	switch {
	case turn == calmTurn && (round == 1 || round == 8 || round%64 == 0): // runs without faults differ little
		s = s.withoutFaults()
		p.makeLong(&s, 16*p.longest<<(2*rarity/3))
	case turn == faultyTurn:
		s = p.longFaultyStyle(&r, round, rarity)
	case turn%tiedEvery == tiedTurn:
		// The grid divides the short timer, so that messages also tie with timers.
		s.Noise.Grid = p.Short / pick(&r, []time.Duration{5, 10, 20, 50})
		s.Noise.Latency = s.Noise.Grid
	}
	return s
}

// longFaultyStyle returns the style of a round's long run with faults. Under the usual rate of faults, a protocol may never
// build up a long history, so two rounds in three have fewer.
func (p *Profile) longFaultyStyle(r *sim.Rand, round uint32, rarity int) Style {
	s := p.phasedStyle(r)
	s.enable(r, isolate, restart, crash) // there are too few of these runs to leave out the main faults
	shortest := 4 * p.longest
	p.makeLong(&s, max(shortest, min(shortest<<rarity/2, mostFaultyEvents)))
	switch round % 3 {
	case 1: // the faults hit a protocol that has a long history
		s.Noise = s.withoutFaults().Noise
		s.warmUp = s.Events * 2 / 3
	case 2: // a node falls far behind while the others go on
		s.picked = nil
		s.reactions = nil
		s.phase = min(p.Long*time.Duration(2*s.Events/p.longest), longestTimer)
	}
	return s
}

// makeLong gives a style the length of a long run, within the test's own limit.
func (p *Profile) makeLong(s *Style, events uint64) {
	s.Long = true
	s.Until = mostLongTime
	s.Events = min(events, p.mostEvents)
}

func (s *Style) withoutFaults() Style {
	return Style{Noise: Noise{Latency: s.Noise.Latency, Delay: s.Noise.Delay}}
}
