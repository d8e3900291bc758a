package search

import (
	"context"
	"iter"
	"math"
	"slices"

	"lightcone/internal/search/pool"
	"lightcone/sim"
)

// Step is one way to look for a failure again.
type Step struct {
	Kind StepKind
	Runs Runs
}

// ExactStep returns the step for a saved run that has already been repeated.
func ExactStep(r Run) Step {
	only := []Tried{{Run: r, Seed: r.Trial.Seed}}
	return Step{ExactRun, func(context.Context, int) iter.Seq[Tried] { return slices.Values(only) }}
}

// Runs yields up to n runs, always the same ones in the same order. It ends early if the context is canceled.
type Runs func(ctx context.Context, n int) iter.Seq[Tried]

// Each returns the same runs, and calls change on the outcome of each before it is yielded.
func (runs Runs) Each(change func(*Outcome)) Runs {
	return func(ctx context.Context, n int) iter.Seq[Tried] {
		return func(yield func(Tried) bool) {
			for r := range runs(ctx, n) {
				if r.Err == nil {
					change(r.Outcome)
				}
				if !yield(r) {
					return
				}
			}
		}
	}
}

// AtMost returns only the first of the runs.
func (runs Runs) AtMost(most int) Runs {
	return func(ctx context.Context, n int) iter.Seq[Tried] { return runs(ctx, min(n, most)) }
}

// StepKind says how much of a failing run a step keeps.
type StepKind string

// The steps, from the narrowest to the widest.
const (
	ExactRun     StepKind = "exact"
	FailingSeeds StepKind = "seeds"    // the seeds that failed in the hunt
	SameFaults   StepKind = "faults"   // fresh seeds with the minimized faults
	SameDelays   StepKind = "delays"   // the same for a test, which has delays instead of faults
	SameSettings StepKind = "settings" // fresh seeds with the run's settings, and random faults
	WholeHunt    StepKind = "hunt"
)

// isSample reports whether a step's runs were chosen without regard to their results, so that they have a failure rate.
func (k StepKind) isSample() bool { return k != ExactRun && k != FailingSeeds }

// isWide reports whether a step can find a bug whose timing has shifted.
func (k StepKind) isWide() bool { return k == SameSettings || k == WholeHunt }

func (k StepKind) label() string {
	switch k {
	case ExactRun:
		return "the exact run"
	case FailingSeeds:
		return "the seeds that failed"
	case SameFaults:
		return "fresh seeds, minimized faults"
	case SameDelays:
		return "fresh seeds, minimized delays"
	case SameSettings:
		return "fresh seeds, same settings"
	}
	return "the hunt"
}

// FirstFreshSeed is far from the seeds of any ordinary hunt.
const FirstFreshSeed = 1_000_000_001

// Fresh returns the runs of fresh seeds. The function trial is called on a worker.
func (s *Search) Fresh(trial func(seed uint64) (Trial, error)) Runs {
	return s.From(FirstFreshSeed, trial)
}

// From returns the runs of consecutive seeds. Unlike [Search.Seeds], it repeats none.
func (s *Search) From(first uint64, trial func(seed uint64) (Trial, error)) Runs {
	return s.runs(math.MaxInt, func(i int) uint64 { return first + uint64(i) }, trial)
}

// Listed returns the runs of the given seeds.
func (s *Search) Listed(seeds []uint64, trial func(seed uint64) (Trial, error)) Runs {
	return s.runs(len(seeds), func(i int) uint64 { return seeds[i] }, trial)
}

func (s *Search) runs(most int, nthSeed func(int) uint64, trial func(seed uint64) (Trial, error)) Runs {
	return func(ctx context.Context, n int) iter.Seq[Tried] {
		work := func(i int) Tried {
			r := Tried{Seed: nthSeed(i), Err: ctx.Err()}
			if r.Err == nil {
				r.Trial, r.Err = trial(r.Seed)
			}
			if r.Err == nil {
				r.Outcome, r.Err = s.run(ctx, r.Trial)
			}
			return r
		}
		return func(yield func(Tried) bool) {
			for r := range pool.InOrder(s.Workers, pool.UpTo(min(n, most)), work) {
				if r.Err != nil && ctx.Err() != nil || !yield(r) {
					return
				}
			}
		}
	}
}

// reseeded returns a trial with the same settings, faults and length, and another seed. It drops the lists that name the
// messages, operations and choices of the old seed.
func (t Trial) reseeded(seed uint64) Trial {
	return Trial{Seed: seed, Settings: t.Settings, Edited: true, Faults: t.Faults, Until: t.Until, MaxEvents: t.MaxEvents}
}

// WithFaultsOf returns the step that runs fresh seeds with the faults of a minimized trial.
//
// Minimizing cuts a run and its faults to just what the failure needed. The runs therefore last longer. Every second one
// also stretches the faults by up to a factor of two, so that a slightly longer timeout does not hide the bug.
func (s *Search) WithFaultsOf(minimized Trial) Step {
	const extraTime = sim.Time(200e6)
	traits := s.System.Traits(minimized)
	trial := func(seed uint64) (Trial, error) {
		t := minimized.reseeded(seed)
		if seed%2 == 0 && traits.Timing == Free && len(t.Faults) > 0 {
			t = stretched(t, traits.LastFault)
		}
		if t.Until > 0 && traits.Shorten {
			t.Until = 2*t.Until + extraTime
			if traits.Longest > 0 {
				t.Until = min(t.Until, max(traits.Longest, minimized.Until))
			}
		}
		return t, nil
	}
	// With the seeds of another step, a scenario whose faults are fixed would count the same runs twice.
	return Step{SameFaults, s.From(2*FirstFreshSeed, trial)}
}

// stretched returns a trial whose times are up to twice as long. It moves no fault beyond latest, unless that is 0.
func stretched(t Trial, latest sim.Time) Trial {
	r := sim.NewRand(t.Seed, sim.ForStudy, forStretch)
	percent := sim.Time(1 + r.IntN(100))
	stretch := func(at sim.Time) sim.Time { return at + at/100*percent }
	if last := t.Faults[len(t.Faults)-1].Time; latest > 0 && stretch(last) > latest {
		return t
	}
	t.Faults = Retimed(t.Faults, stretch)
	t.Until = stretch(t.Until)
	return t
}
