package hunt

import (
	"context"
	"iter"
	"sync"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/swarm"
	"lightcone/internal/release/origin"
	"lightcone/internal/search"
)

// widening makes the steps that lead from one run to the whole hunt that found it. A hunt measures the same steps that a
// replay repeats, so their rates can be compared.
type widening struct {
	origin  *origin.Hunt
	hunt    *Hunt
	space   *swarm.Space
	sampled swarm.Settings // of the failing run, before it was minimized
	exact   search.Run
	search  *search.Search
	sampler func() *sampler
}

// newWidening returns the steps for the run of a repro. hunted is the scenario without sampled settings.
func newWidening(hunted *scenario.Scenario, o *origin.Hunt, run *scenario.Outcome, how Shrinker) (*widening, error) {
	h := &Hunt{Scenario: hunted, First: o.First, Swarm: o.Swarm, Blind: o.Unguided, Strict: o.Strict, Watch: how.Execution.Watch, Workers: how.Workers}
	space, err := swarm.New(hunted)
	if err != nil {
		return nil, err
	}
	sampled, err := space.Restore(o.Sampled, swarm.Strain(o.Strain))
	if err != nil {
		return nil, err
	}
	if o.Style != nil {
		sampled = sampled.WithAttack()
	}
	system := h.variations()
	w := &widening{origin: o, hunt: h, space: space, sampled: sampled}
	w.search = how.search(system)
	w.sampler = sync.OnceValue(func() *sampler { return h.newSampler(space) })
	minimized := sampled
	minimized.Scenario = run.Plan.Scenario
	w.exact.Trial = trialOfPlan(run.Plan, settings{Settings: minimized, liveness: o.Liveness})
	d := &detail{Outcome: run}
	if !run.Plan.Scenario.IsExternal() {
		if d.observed, err = system.observedIn(run); err != nil {
			return nil, err
		}
	}
	w.exact.Outcome = system.describe(w.exact.Trial, d)
	return w, nil
}

// wholeHunt returns the step that repeats the hunt.
func (w *widening) wholeHunt() search.Step {
	if w.hunt.guided() {
		return search.Step{Kind: search.WholeHunt, Runs: w.guidedRuns}
	}
	return search.Step{Kind: search.WholeHunt, Runs: w.search.From(w.hunt.First, w.trialOfHunt)}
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

// trialWith returns the trial of some settings and a seed. Its adversary, if it has one, has the style of the failing run.
func (w *widening) trialWith(s swarm.Settings, seed uint64) (search.Trial, error) {
	if !w.hunt.Swarm {
		return w.finished(aimed(s, seed))
	}
	var style uint64
	if w.origin.Style != nil {
		style = *w.origin.Style
	}
	return w.finished(w.sampler().trial(s, seed, style))
}

func (w *widening) trialOfHunt(seed uint64) (search.Trial, error) {
	if !w.hunt.Swarm {
		return w.finished(drawn(w.space.AsWritten(), seed))
	}
	if w.sampler().isPlain(seed) {
		return w.trialWith(w.space.Plain(seed), seed)
	}
	return w.finished(w.sampler().independent(seed))
}

// finished completes a trial, unless making it has failed. The search tells failures apart by removing their faults, so the
// trial must list those of the adversary.
func (w *widening) finished(t search.Trial, err error) (search.Trial, error) {
	if err == nil {
		t, err = w.hunt.executor().recorded(t)
	}
	if err != nil {
		return t, err
	}
	s := settingsOf(t)
	s.liveness = w.origin.Liveness && checksLiveness(t)
	t.Settings = s
	return t, nil
}

// guidedRuns yields the first runs of a guided swarm.
func (w *widening) guidedRuns(ctx context.Context, n int) iter.Seq[search.Tried] {
	return func(yield func(search.Tried) bool) {
		h := *w.hunt
		h.Last = h.First + uint64(n) - 1
		for r := range h.swarm(ctx, w.sampler(), &Novelty{}, &Status{}) {
			if r.trial != nil { // it lists the adversary's faults
				r.tried.Trial = *r.trial
			}
			if !yield(r.tried) {
				return
			}
		}
	}
}

// observedIn repeats the run of a protocol that was executed without [detail.observe], and returns what that adds.
func (r runner) observedIn(run *scenario.Outcome) (search.Facts, error) {
	p, err := run.Plan.Again()
	if err != nil {
		return nil, err
	}
	d := &detail{}
	d.observe(p)
	_, err = r.withStrict(false).execute(p)
	return d.observed, err
}
