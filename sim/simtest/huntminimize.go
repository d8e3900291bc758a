package simtest

import (
	"context"
	"errors"
	"math"
	"slices"
	"sort"

	"lightcone/internal/search"
)

// Minimizing tries a few failures of a bug, until one has become small.
const (
	mostMinimized = 4
	smallFailure  = 5 // faults and message faults
)

// shortest makes a finding the failure of its bug that minimizes best. It starts with the shortest run.
func (h *hunt) shortest(ctx context.Context, f *finding) error {
	if f.Bug == nil {
		err := h.minimize(ctx, f)
		f.Run = f.Best
		return err
	}
	failures := slices.Clone(f.Bug.Failures)
	sort.SliceStable(failures, func(i, k int) bool { return failures[i].Events < failures[k].Events })
	var best *search.Minimized
	for _, failure := range failures[:min(len(failures), mostMinimized)] {
		f.Seed = failure.Seed
		if err := h.minimize(ctx, f); err != nil && !errors.Is(err, ctx.Err()) {
			return err
		}
		if best == nil || faultsLeft(f.Minimized) < faultsLeft(best) {
			best = f.Minimized
		}
		if faultsLeft(best) <= smallFailure || ctx.Err() != nil {
			break
		}
	}
	f.Minimized = best
	f.Seed = best.First.Trial.Seed
	f.whyChosen = "it minimizes to fewer faults"
	if f.Seed == failures[0].Seed || best.First.Outcome.Events < f.Bug.Failures[0].Events {
		f.whyChosen = "its run is shorter"
	}
	f.Run = best.Best // the heading is then about the same run as the timeline, the diagram and the repro
	return nil
}

// faultsLeft returns the number of faults and message faults that remain.
func faultsLeft(m *search.Minimized) int {
	s := search.SizeOf(m.Best.Outcome)
	return s.Faults + s.MessageFaults
}

// measure records how often a failure recurs with fresh seeds. The style of a failing run often exposes its bug far more
// often than the whole hunt does, so only its work limits that step.
func (h *hunt) measure(ctx context.Context, f *finding) error {
	// The replay of a seed writes the same repro again, and one seed cannot tell how often the failure recurs.
	if earlier, err := h.readCase(h.reproName(f)); h.request.OneSeed && err == nil && earlier.Recurrence != nil {
		f.Recurrence = earlier.Recurrence
		return nil
	}
	steps := h.cheapFreshSteps(f.Best.Trial, search.DefaultReruns)
	budget := search.Budget{Runs: math.MaxInt32, Work: search.Work(h.budget / 3)}
	_, err := h.describing.Measure(ctx, f.Recurrence, f.Best.Outcome.Facts, steps, budget)
	if errors.Is(err, ctx.Err()) {
		return nil
	}
	return err
}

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
