package simtest

import (
	"context"
	"fmt"
	"slices"

	"lightcone/internal/search"
	"lightcone/sim"
)

// described is a swarm whose outcomes have their faults and facts. Only a test with a failure pays for those.
type described struct{ *swarm }

func (s *swarm) describedSearch() *search.Search {
	return &search.Search{System: described{s}, Workers: s.search().Workers}
}

// Run implements search.System.
func (d described) Run(_ context.Context, t search.Trial) (*search.Outcome, error) {
	cfg := d.configOf(t)
	facts := search.Facts{}
	watched := cfg
	watched.Observers = append(slices.Clip(cfg.Observers), lostWrites(facts))
	var sampled sim.Schedule
	watched.Faults = nil
	for _, f := range cfg.Faults {
		watched.Faults = append(watched.Faults, tap{f, &sampled})
	}
	a, err := d.attempt(watched)
	if err != nil {
		return nil, err
	}
	a.cfg = cfg
	o := a.outcome()
	o.Faults = search.Merge(search.Before(sampled, a.res.Now+1))
	o.Facts = facts
	facts.AddFaults(o.Faults)
	if t.Edited {
		o.Faults = t.Faults // with the repairs that come after the failure
	}
	for _, p := range a.res.Properties {
		if p.Mode == sim.Sometimes && p.Verdict == sim.Pass {
			facts.Add(search.Milestone, p.Name)
		}
	}
	if o.Symptom != "" {
		o.Message = a.headline()
	}
	return o, nil
}

// lostWrites is an observer that notes what crashes have destroyed.
type lostWrites search.Facts

func (lostWrites) Wants(k sim.Kind) bool { return k == sim.WriteLost }

func (l lostWrites) Observe(e *sim.Event) {
	if l.Wants(e.Kind) {
		search.Facts(l).Add(search.Effect, fmt.Sprintf("a write of %s is %v", e.Text, e.Fate))
	}
}
