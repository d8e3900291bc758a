package simtest

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"

	"lightcone/internal/harness"
	"lightcone/internal/search"
	"lightcone/internal/search/driver"
)

// report writes the summary and the files of a failure.
func (h *hunt) report(ctx context.Context, f *finding) error {
	if err := h.checkInNewProcess(f); err != nil {
		return err
	}
	summary := search.Summary{Next: []string{h.picture(f)}}
	summary.Details = strings.TrimSpace(h.settleAdvice(ctx, f.Best) + "\n" + lastingAdvice(attemptOf(f.Best.Outcome)))
	summary.Details = strings.TrimSpace(summary.Details + "\n" + h.slowWriteAdvice(ctx, f.Best))
	if f.IsSaved {
		return h.explain(ctx, f, summary)
	}
	summary.Details = strings.TrimSpace(summary.Details + "\n" + h.assumptions(ctx, f))
	if err := h.saveRepro(f); err != nil {
		summary.Next = append(summary.Next, fmt.Sprint("repro: not written: ", err))
	} else {
		summary.Next = append(summary.Next, "confirm a fix: "+harness.ReplayFlags(h.t, f.Repro))
	}
	if f.Bug != nil { // the run is that of a seed
		summary.Next = slices.Insert(summary.Next, 0, "replay: "+harness.ReplayLine(h.t, f.Seed))
		summary.Next = append(summary.Next, h.keep(f))
	}
	if f.Bug != nil && f.Recurrence.IsRare() && !h.request.OneSeed {
		summary.Next = slices.Insert(summary.Next, 0, "too few failures to confirm a fix; to measure for longer, raise --sim.hunt, as in --sim.hunt=5m")
	}
	return h.explain(ctx, f, summary)
}

// saveRepro writes the repro of a failure, unless it has one, and sets f.Repro to the flag that runs it.
func (h *hunt) saveRepro(f *finding) error {
	k, err := h.caseOf(f)
	if err != nil || f.IsSaved {
		return err
	}
	file := h.reproName(f)
	if err := k.Write(file); err != nil {
		return err
	}
	f.Repro = harness.ShellWord("--sim.repro=" + file)
	return nil
}

func (h *hunt) reproName(f *finding) string {
	isFree := func(path string) bool {
		c, err := h.readCase(path + ".json")
		return err != nil || c.Recurrence == nil || c.Recurrence.Failure == f.Recurrence.Failure
	}
	return driver.FreePath(h.outputName(f.Stem()), isFree) + ".json"
}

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
		limited, cancel := h.affordable(ctx, f.Seed)
		defer cancel()
		if err := h.minimize(limited, f); err != nil && !errors.Is(err, limited.Err()) {
			return err
		}
		if best == nil || faultsLeft(f.Minimized) < faultsLeft(best) {
			best = f.Minimized
		}
		if faultsLeft(best) <= smallFailure || limited.Err() != nil {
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
	ctx, cancel := h.affordable(ctx, f.Seed)
	defer cancel()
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
