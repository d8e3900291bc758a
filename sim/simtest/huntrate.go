package simtest

import (
	"context"
	"errors"
	"fmt"
	"math"

	"lightcone/internal/search"
)

// A fix can be confirmed only against a rate, and only the code with the bug can give that rate. So a hunt goes on after its
// first failure: with further seeds, and then with variants of the minimized run. The report waits for both.

// rateBudget bounds the work of measuring a rate, so that a failure is reported soon.
type rateBudget struct {
	ofHunt        uint64 // the budget of the hunt
	beforeFailure uint64 // the work of the seeds up to the first failure
	afterFailure  uint64 // the work of the further seeds
}

// newRateBudget returns nil if the flags set the extent of the hunt, or if it lists known failures, which must cover all seeds.
func (h *hunt) newRateBudget() *rateBudget {
	if h.request.Hunt > 0 || h.request.Runs > 0 || h.request.WriteKnown != "" {
		return nil
	}
	return &rateBudget{ofHunt: h.budget}
}

func (b *rateBudget) total() uint64 { return max(2*b.beforeFailure, b.ofHunt/4) }

// countSeeds takes the work of all seeds so far, from the first failure on. It reports whether the further seeds have had their
// half. They also show other bugs, and failures that minimize better.
func (b *rateBudget) countSeeds(work uint64) (isSpent bool) {
	if b.beforeFailure == 0 {
		b.beforeFailure = work
	}
	b.afterFailure = work - b.beforeFailure
	return b.afterFailure >= b.total()/2
}

// left returns what the further seeds have left for the variants.
func (b *rateBudget) left() uint64 { return b.total() - min(b.afterFailure, b.total()) }

// measure records how often a failure recurs with fresh seeds. The style of a failing run often exposes its bug far more
// often than the whole hunt does, so only its work limits that step.
func (h *hunt) measure(ctx context.Context, f *finding) error {
	if earlier := h.earlierRecurrence(f); earlier != nil {
		f.Recurrence = earlier
		return nil
	}
	steps := h.cheapFreshSteps(f.Best.Trial, search.DefaultReruns)
	budget := search.Budget{Runs: math.MaxInt32, Work: search.Work(h.budget / 3)}
	if h.rateBudget != nil {
		if h.rateBudget.left() == 0 {
			return nil
		}
		budget.Total = search.Work(h.rateBudget.left())
	}
	_, err := h.describing.Measure(ctx, f.Recurrence, f.Best.Outcome.Facts, steps, budget)
	if errors.Is(err, ctx.Err()) {
		return nil
	}
	return err
}

// earlierRecurrence returns the rates in the repro that the replay of a seed is about to write again, or nil. They must stay,
// since one seed cannot tell how often the failure recurs.
func (h *hunt) earlierRecurrence(f *finding) *search.Recurrence {
	if !h.request.OneSeed {
		return nil
	}
	earlier, err := h.readCase(h.reproName(f))
	if err != nil || !hasRates(earlier.Recurrence) { // without rates, it may be this replay's own first save
		return nil
	}
	return earlier.Recurrence
}

func hasRates(r *search.Recurrence) bool { return r != nil && len(r.Rates) > 0 }

// cheapFreshSteps is like freshSteps, with a limit on the runs that have the minimized faults. Those faults fit the timing
// of one seed, and seldom fail with another.
func (h *hunt) cheapFreshSteps(minimized search.Trial, most int) []search.Step {
	steps := h.freshSteps(minimized)
	for i, step := range steps {
		if step.Kind == search.SameFaults {
			steps[i].Runs = step.Runs.AtMost(most)
		}
	}
	return steps
}

// rareAdvice returns the line of a report about a failure that has seldom recurred.
func rareAdvice(r *search.Recurrence) string {
	const cure = "--sim.hunt=5m measures its rate for longer"
	if runs := r.RunsToConfirm(); runs > 0 {
		return fmt.Sprintf("the failure is rare, so confirming a fix takes about %d runs; %s", runs, cure)
	}
	return "the failure has not recurred, so no fix can be confirmed; " + cure
}
