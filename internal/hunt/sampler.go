package hunt

import (
	"fmt"

	"lightcone/internal/hunt/swarm"
	"lightcone/internal/search"
	"lightcone/internal/search/adversary"
	"lightcone/sim"
)

// sampler makes the trials of a swarm. It is safe for concurrent use. All that it knows comes from runs with fixed seeds, so
// that the shards of a hunt agree.
type sampler struct {
	space      *swarm.Space
	profile    func() (*adversary.Profile, error)
	maxEvents  uint64  // of each run
	plainShare float64 // of the seeds that are not attacked
	opening    uint64  // the seeds up to this one are not attacked
	affordable uint64  // see affordableRuns
}

// These are rough costs, in events.
const (
	setupCost     = 500  // of any run
	overridesCost = 3000 // to apply sampled settings
)

// plainShare returns the share of seeds that must run the scenario as written, which has the given number of events, for
// those runs to be a good quarter of the work. A bug then costs a swarm at most about four times what it costs a plain hunt.
func plainShare(events uint64) float64 {
	const shorter = 3 // a sampled run has this many times fewer events
	plain := setupCost + events
	sampled := setupCost + overridesCost + events/shorter
	const plainWork, sampledWork = 2, 5
	return float64(plainWork*sampled) / float64(plainWork*sampled+sampledWork*plain)
}

// MostSwarmRuns is the default number of runs of a swarm whose runs are very short.
const MostSwarmRuns = 8000

// affordableRuns returns how many runs of a scenario with the given number of events cost about as much as simtest.Hunt.
func affordableRuns(events uint64) uint64 {
	const budget = 30_000_000 // in events
	return min(budget/(setupCost+overridesCost+events), MostSwarmRuns) / 1000 * 1000
}

// isPlain reports whether a seed runs the scenario as written.
func (s *sampler) isPlain(seed uint64) bool {
	r := sim.NewRand(seed, sim.ForStudy, forLeads, 2)
	return !s.isAttacked(seed) && r.Bool(s.plainShare)
}

// attackedShare is the share of the seeds whose faults the adversary chooses. Its runs are much shorter than the others.
const attackedShare = 0.6

// isAttacked reports whether the adversary drives the run of a seed.
func (s *sampler) isAttacked(seed uint64) bool {
	r := sim.NewRand(seed, sim.ForStudy, forLeads, 3)
	return s.space.CanAttack() && seed > s.opening && !s.space.IsGentle(seed) && r.Bool(attackedShare)
}

// openingSeeds returns how many seeds cost about as much as the adversary's study of the protocol, given the events of the
// scenario as written. A shallow bug fails in these first.
func openingSeeds(events uint64) uint64 {
	const learning = 60_000 // in events
	return max(learning/(overridesCost+events), 2)
}

// plain returns the trial of a seed with the scenario as written. It lists no faults, since the run samples them anyway, and
// sampling them twice would slow a short run down.
func (s *sampler) plain(seed uint64) search.Trial {
	with := s.space.Plain(seed)
	return search.Trial{
		Seed:      seed,
		Settings:  settings{Settings: with, plain: true},
		Until:     sim.Time(with.Scenario.Duration),
		MaxEvents: s.maxEvents,
	}
}

// trial returns the trial of some settings and a seed. style matters only if the settings call for the adversary.
func (s *sampler) trial(with swarm.Settings, seed, style uint64) (t search.Trial, err error) {
	if with.Attacked() {
		var profile *adversary.Profile
		if profile, err = s.profile(); err != nil {
			return t, err
		}
		t, err = attacked(with, seed, style, profile)
	} else {
		t, err = aimed(with, seed)
	}
	t.MaxEvents = s.maxEvents
	if err != nil {
		err = fmt.Errorf("with %q: %w", with.Set(), err)
	}
	return t, err
}

// independent returns the trial of a seed that does not continue an earlier run.
func (s *sampler) independent(seed uint64) (search.Trial, error) {
	switch {
	case s.isAttacked(seed):
		return s.trial(s.space.DrawAttacked(seed), seed, seed)
	case s.isPlain(seed):
		return s.plain(seed), nil
	}
	return s.trial(s.space.Draw(seed), seed, seed)
}

// following returns a variation of an earlier run that reached a rare state. It either has settings close to that run's, or
// continues from that state.
func (s *sampler) following(l *lead, seed uint64) (t search.Trial, err error) {
	r := sim.NewRand(seed, sim.ForStudy, forLeads, 1)
	earlier := settingsOf(l.trial)
	diverges := sim.Time(1)
	if r.Bool(0.5) {
		similar := earlier.Near(&r)
		if r.IntN(3) > 0 { // the earlier seed keeps the clocks and most of the faults
			seed = l.trial.Seed
		}
		t, err = s.trial(similar, seed, seed)
	} else if t, err = near(l.trial, l.visit, &r); err != nil {
		err = fmt.Errorf("with %q: %w", earlier.Set(), err)
	} else {
		diverges = l.visit.Time + 1
	}
	if err != nil {
		return t, err
	}
	own := settingsOf(t)
	own.diverges = diverges
	t.Settings = own
	t.MaxEvents = s.maxEvents
	return t, nil
}
