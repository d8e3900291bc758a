package explore

import (
	"fmt"
	"slices"

	"lightcone/internal/search/untimed"
	"lightcone/sim"
)

// The untimed search runs handlers outside the engine, and merges states that look equal. Before it passes, the engine makes
// some strict random runs, which rely on neither.

// inSample is Untimed.FoundIn for a failure of such a run.
const inSample = "random runs"

const (
	// Each of the two kinds of runs gets minSampleSteps, plus one step for this much of the search's work.
	minSampleSteps    = 4000
	workPerSampleStep = 2000

	maxRunSteps = 200 // after the start; minimizing a run takes quadratic time
	setupSteps  = 5   // what it costs to create a world
)

// sampler makes the random runs for one result.
type sampler struct {
	*model // strict, and with the bounds that the result claims
	given  *model
	result *Result
}

// sample adds the first failure of a random run to a result, even if the run lies beyond the bounds.
func (m *model) sample(found *untimed.Result, r *Result) {
	s := sampler{model: m.strict(), given: m, result: r}
	if found.Orders[0].Exhausted {
		s.Bounds.Timeouts = 0
	}
	// The untimed runs come first, because their failures can be minimized and replayed.
	for _, run := range []func(seed uint64) (steps int){s.runUntimed, s.runTimed} {
		left := minSampleSteps + found.Work/workPerSampleStep
		for seed := m.cfg.Seed; left > 0 && r.Failure == nil; seed++ {
			left -= setupSteps + run(seed)
		}
	}
	if r.Failure != nil {
		r.Untimed.FoundIn = inSample
	}
}

// runUntimed makes random moves of the kinds that the search makes.
func (s sampler) runUntimed(seed uint64) (steps int) {
	// Runs beyond the bounds are much longer, so a few of them take a fair share of the steps.
	goesBeyond := seed%8 == 7
	f := s.walk(seed, goesBeyond)
	if f.failure == nil || f.failure.Verdict == sim.LimitReached {
		return len(f.moves)
	}
	short := s.withoutNeedlessChoices(s.minimize(f.moves))
	if short.failure != nil && !short.spent.isWithin(&s.Options) && f.spent.isWithin(&s.Options) {
		short = f // without a crash, a loss that was free may count
	}
	s.noteBounds(short.spent)
	run, err := s.given.replayUntimed(short.steps)
	s.result.confirm(run, err, fmt.Sprintf("a random run failed (%v)", f.failure))
	return len(f.moves)
}

// withoutNeedlessChoices resets the random choices that a failure does not need, so that its summary leaves them out.
func (s sampler) withoutNeedlessChoices(best *follower) *follower {
	for i := 0; i < len(best.moves); i++ {
		moves := slices.Clone(best.moves)
		moves[i].Choices = sim.Choices{}
		if plain := s.follow(moves, nil); plain.failsLike(best) {
			best = plain
		}
	}
	return s.follow(best.moves, best.sent)
}

// runTimed runs the configuration as a test would, with its own network, clocks, processor and random numbers.
func (s sampler) runTimed(seed uint64) (steps int) {
	var spent spending
	notes := &player{model: s.model}
	cfg := s.cfg
	cfg.Seed = seed
	cfg.Properties = s.safetyProperties()
	cfg.Observers = []sim.Observer{&spent, notes}
	cfg.Limits = sim.Limits{}
	cfg.Meanwhile = nil
	// The options override the configuration, whose network may reorder, and whose disk may be slow.
	if s.FIFO {
		cfg.Network = nil
		cfg.Shuffle = false
		cfg.FIFO = s.FIFO
	}
	if s.Write.Max == 0 {
		cfg.Disk = nil
	}
	w, _ := sim.New(cfg) // cannot fail: newModel has validated the configuration
	defer w.Close()

	// Most runs end at the bounds, which leaves steps for more seeds.
	goesBeyond := seed%8 == 0
	var failure *Failure
	for goesOn := true; goesOn && failure == nil && steps < cfg.Nodes+maxRunSteps; steps++ {
		noted := len(notes.notes)
		goesOn = w.Step() && (goesBeyond || spent.isWithin(&s.Options))
		if failure = failureOf(w); failure == nil {
			failure = notes.check(noted)
		}
	}
	if failure != nil && failure.Verdict != sim.LimitReached {
		failure.Detail += fmt.Sprintf(" (in a strict run of the engine with seed %d, which the search did not cover)", seed)
		s.result.Failure = failure
		s.noteBounds(spent)
	}
	return steps
}

// noteBounds says how much a failing run has spent, if the bounds do not allow it.
func (s sampler) noteBounds(spent spending) {
	if !spent.isWithin(&s.Options) {
		s.result.Untimed.BeyondBounds = fmt.Sprintf("a random run with %v found this", spent)
	}
}
