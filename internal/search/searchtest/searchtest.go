// Package searchtest has a fake system for the tests of the packages that decide verdicts. The system simulates nothing, so a
// test can work out every outcome from the seed and the faults.
package searchtest

import (
	"context"
	"errors"

	"lightcone/internal/search"
	"lightcone/sim"
)

// Two safety failures, a liveness failure, and two symptoms that are no result.
var (
	Lost      = search.Symptom{Verdict: sim.Violation, Text: "lost write"}
	Stale     = search.Symptom{Verdict: sim.Violation, Text: "stale read"}
	Stuck     = search.Symptom{Verdict: sim.Liveness, Text: "no progress"}
	Unchecked = search.Symptom{Verdict: sim.Undecided, Text: "unchecked"}
	Differs   = search.Symptom{Verdict: sim.Nondeterminism, Text: "reruns differ"}
)

// The faults of every seed.
var (
	Crash = sim.At{Time: 1, Action: sim.Crash{Node: 0}}
	Pause = sim.At{Time: 2, Action: sim.Pause{Node: 1}}
)

// ErrBroken is the error of a run that cannot be made.
var ErrBroken = errors.New("the system cannot run")

// Bug fails the runs that meet all its conditions. A zero field sets no condition.
type Bug struct {
	Symptom search.Symptom
	Needs   search.Class
	Every   uint64 // only the multiples of this seed
	Only    uint64 // only this seed

	Effect string // is among the facts of the runs that fail
	Breaks bool   // the runs return ErrBroken instead
}

func (b Bug) occurs(seed uint64, facts search.Facts) bool {
	hasFault := b.Needs == "" || facts.HasClass(b.Needs)
	isMultiple := b.Every == 0 || seed%b.Every == 0
	isChosen := b.Only == 0 || seed == b.Only
	return hasFault && isMultiple && isChosen
}

// System is code with some bugs. Unless a trial is edited, its run has a crash, a pause and a lost message.
type System []Bug

// Traits implements search.System.
func (System) Traits(search.Trial) search.Traits { return search.Traits{} }

// Run implements search.System.
func (s System) Run(ctx context.Context, t search.Trial) (*search.Outcome, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	o := &search.Outcome{Events: 1, Facts: search.Facts{}, Faults: sim.Schedule{Crash, Pause}, Complete: true}
	if t.Edited {
		o.Faults = t.Faults
	}
	o.Facts.AddFaults(o.Faults)
	if t.MessageFaults == nil {
		o.Facts.AddClass(search.NetworkFaults)
	}
	var symptoms []search.Symptom
	for _, b := range s {
		if !b.occurs(t.Seed, o.Facts) {
			continue
		}
		if b.Breaks {
			return nil, ErrBroken
		}
		symptoms = append(symptoms, b.Symptom)
		if b.Effect != "" {
			o.Facts.Add(search.Effect, b.Effect)
		}
	}
	o.SetSymptoms(symptoms...)
	return o, nil
}

// Search returns a search of the system with one worker.
func (s System) Search() *search.Search { return &search.Search{System: s, Workers: 1} }

// Try returns the run of a trial, and panics if there is none.
func (s System) Try(t search.Trial) search.Run {
	o, err := s.Run(context.Background(), t)
	if err != nil {
		panic(err)
	}
	return search.Run{Trial: t, Outcome: o}
}

// Seed returns the run of a seed.
func (s System) Seed(seed uint64) search.Run { return s.Try(search.Trial{Seed: seed}) }

// Interrupted returns a context that has ended.
func Interrupted() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}
