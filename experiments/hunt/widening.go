package hunt

import (
	"context"
	"iter"
	"sync"

	"lightcone/experiments/internal/origin"
	"lightcone/experiments/scenario"
	"lightcone/experiments/swarm"
	"lightcone/internal/search"
)

// widening makes the steps that lead from one run to the whole hunt that found it. A hunt measures the same steps that a
// replay repeats, so their rates can be compared.
type widening struct {
	origin    *origin.Hunt
	hunt      *Hunt
	space     *swarm.Space
	sampled   swarm.Settings // of the failing run, before it was minimized
	exact     search.Run
	search    *search.Search
	maxEvents func() uint64
}

// newWidening returns the steps for the run of a repro. hunted is the scenario without sampled settings.
func newWidening(hunted *scenario.Scenario, o *origin.Hunt, run *scenario.Outcome, watch scenario.Watch, workers int) (*widening, error) {
	h := &Hunt{Scenario: hunted, First: o.First, Swarm: o.Swarm, Blind: o.Unguided, Strict: o.Strict, Watch: watch, Workers: workers}
	space, err := swarm.New(hunted)
	if err != nil {
		return nil, err
	}
	sampled, err := space.Restore(o.Sampled, swarm.Strain(o.Strain))
	if err != nil {
		return nil, err
	}
	system := h.variations()
	w := &widening{origin: o, hunt: h, space: space, sampled: sampled}
	w.search = &search.Search{System: system, Workers: workers}
	w.maxEvents = sync.OnceValue(func() uint64 {
		if !h.Swarm {
			return 0
		}
		return h.room(space)
	})
	minimized := sampled
	minimized.Scenario = run.Plan.Scenario
	w.exact.Trial = trialOfPlan(run.Plan, settings{Settings: minimized, liveness: o.Liveness})
	w.exact.Outcome = system.describe(w.exact.Trial, run)
	return w, nil
}

// allSteps returns the steps of a replay.
func (w *widening) allSteps() []search.Step {
	exact := func(context.Context, int) iter.Seq[search.Tried] {
		return func(yield func(search.Tried) bool) { yield(search.Tried{Run: w.exact, Seed: w.exact.Trial.Seed}) }
	}
	steps := []search.Step{{Kind: search.ExactRun, Runs: exact}}
	whole := search.Step{Kind: search.WholeHunt, Runs: w.search.From(w.hunt.First, w.trialOfHunt)}
	if w.hunt.guided() { // a seed alone does not describe a run
		whole.Runs = w.guidedRuns
	} else if seeds := w.origin.Recurrence.Seeds; len(seeds) > 0 {
		steps = append(steps, search.Step{Kind: search.FailingSeeds, Runs: w.search.Listed(seeds, w.trialOfHunt)})
	}
	return append(append(steps, w.freshSteps()...), whole)
}

// freshSteps returns the steps that keep a part of the run.
func (w *widening) freshSteps() (steps []search.Step) {
	if t := w.exact.Trial; !w.origin.Liveness && w.hunt.Scenario.Editable() {
		t.MaxEvents = search.Room(w.exact.Outcome.Events)
		steps = append(steps, w.search.WithFaultsOf(t))
	}
	sameSettings := func(seed uint64) (search.Trial, error) { return w.trialWith(w.sampled, seed) }
	return append(steps, search.Step{Kind: search.SameSettings, Runs: w.search.Fresh(sameSettings)})
}

func (w *widening) trialOfHunt(seed uint64) (search.Trial, error) {
	if w.hunt.Swarm {
		return w.trialWith(w.space.Draw(seed), seed)
	}
	return w.trialWith(w.space.AsWritten(), seed)
}

func (w *widening) trialWith(s swarm.Settings, seed uint64) (search.Trial, error) {
	t, err := aimed(s, seed)
	t.Settings = settings{Settings: s, liveness: w.origin.Liveness && !t.Edited}
	t.MaxEvents = w.maxEvents()
	return t, err
}

// guidedRuns yields the first runs of a guided swarm.
func (w *widening) guidedRuns(ctx context.Context, n int) iter.Seq[search.Tried] {
	return func(yield func(search.Tried) bool) {
		h := *w.hunt
		h.Last = h.First + uint64(n) - 1
		h.More = func() bool { return ctx.Err() == nil }
		for r := range h.swarm(w.space, &Novelty{}, &Status{}) {
			if !yield(r.tried) {
				return
			}
		}
	}
}
