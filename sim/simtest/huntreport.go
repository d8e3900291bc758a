package simtest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sort"
	"strings"

	"lightcone/internal/harness"
	"lightcone/internal/search"
	"lightcone/internal/search/triage"
)

// reportBugs groups the failures that are not known, and explains the earliest group.
func (h *hunt) reportBugs(tally *search.Tally) error {
	ctx, cancel := h.withinTimeout(reportShare)
	defer cancel()
	// The adversary reaches most bugs through several classes of faults, so those would split one bug into many groups.
	bugs := h.triage.BugsWithoutRuns()
	ctx = h.triage.Watch(ctx)
	h.triage.SaveSighting = h.saveSighting
	earliest := harness.Earliest(bugs)
	f, err := h.shortest(ctx, earliest, h.triage.Recurrence(earliest, bugs, tally.Runs))
	if err != nil {
		return err
	}
	if earlier := h.earlierRecurrence(f); earlier != nil {
		f.recurrence = earlier
	} else if err := h.measure(ctx, f, runsIn(h.budget/4, tally)); err != nil {
		return err
	}
	summary := search.Summary{Details: h.assumptions(ctx, f)}
	summary.Next = []string{"replay: " + harness.ReplayLine(h.t, f.seed), h.picture(f.Best), h.confirmLine(f), h.keep(f)}
	advice := h.measureAdvice(f.recurrence)

	// What surrounds the summary takes lines from its timeline.
	around := h.triage.AddedLines(bugs, tally.Runs, seedFlag) + strings.Count(advice, "\n")
	return errors.New(h.triage.Conclude(bugs, tally.Runs, seedFlag, h.explain(f, summary, around)) + advice)
}

// earlierRecurrence returns what the hunt that found a replayed seed has measured, or nil. The replay writes the same
// repro again, and one seed cannot tell how often the failure recurs.
func (h *hunt) earlierRecurrence(f *finding) *search.Recurrence {
	if !h.request.OneSeed {
		return nil
	}
	c, err := h.readCase(h.reproName(f))
	if err != nil || c.Recurrence == nil || c.Recurrence.Failure != f.recurrence.Failure {
		return nil
	}
	return c.Recurrence
}

// reproName returns the file for the repro of a failure. After a fix, the same seed may have another failure, whose repro must
// not replace the first.
func (h *hunt) reproName(f *finding) string {
	base := h.outputName(f.Best.Trial.Seed)
	name := base + ".json"
	for n := 2; ; n++ {
		c, err := h.readCase(name)
		if err != nil || c.Recurrence == nil || c.Recurrence.Failure == f.recurrence.Failure {
			return name
		}
		name = fmt.Sprintf("%s-%d.json", base, n)
	}
}

// Minimizing tries a few failures of a bug, until one has become small.
const (
	mostMinimized = 4
	smallFailure  = 5 // faults and message faults
)

// shortest returns the failure of a bug that minimizes best. It starts with the shortest run.
func (h *hunt) shortest(ctx context.Context, b *search.Bug, r *search.Recurrence) (*finding, error) {
	failures := slices.Clone(b.Failures)
	sort.SliceStable(failures, func(i, k int) bool { return failures[i].Events < failures[k].Events })
	var best *finding
	for _, failure := range failures[:min(len(failures), mostMinimized)] {
		f := &finding{seed: failure.Seed, recurrence: r}
		if err := h.minimize(ctx, f); err != nil {
			return nil, nondeterministic(f.seed, err)
		}
		if best == nil || f.size() < best.size() {
			best = f
		}
		if best.size() <= smallFailure {
			break
		}
	}
	if minimized := attemptOf(best.Best.Outcome); minimized.res.Seed == best.seed {
		best.original = minimized // the heading is then about the same run as the timeline, the diagram and the repro
	}
	return best, nil
}

// size returns the number of faults and message faults that remain.
func (f *finding) size() int {
	s := search.SizeOf(f.Best.Outcome)
	return s.Faults + s.MessageFaults
}

// measure records how often a failure recurs with fresh seeds. The style of a failing run often exposes its bug far more
// often than the whole hunt does, so that step gets up to the given number of runs.
func (h *hunt) measure(ctx context.Context, f *finding, runs int) error {
	steps := h.cheapFreshSteps(f.Best.Trial, search.DefaultReruns)
	_, err := h.describedSearch().Measure(ctx, f.recurrence, f.Best.Outcome.Facts, steps, runs)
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

// measureAdvice returns a line, with its leading newline, if a failure is too rare for a fix to be confirmed soon.
func (h *hunt) measureAdvice(r *search.Recurrence) string {
	if !r.IsRare() || h.request.OneSeed {
		return ""
	}
	return "\n    too few failures to confirm a fix; to measure for longer, raise -sim.hunt, as in -sim.hunt=5m"
}

// confirmLine writes the repro of a failure, and returns the line with the command that uses it.
func (h *hunt) confirmLine(f *finding) string {
	file := h.reproName(f)
	k, err := h.caseOf(f)
	if err == nil {
		err = k.Write(file)
	}
	if err != nil {
		return fmt.Sprint("repro: not written: ", err)
	}
	return "confirm a fix: " + harness.ReplayFlags(h.t, harness.ShellWord("-sim.repro="+file))
}

// saveSighting writes the repro of a failure that only a variation had, and returns the flag that runs it, or "".
func (h *hunt) saveSighting(s triage.Sighting) string {
	f := &finding{seed: s.Run.Trial.Seed, Minimized: &search.Minimized{First: s.Run, Best: s.Run}}
	f.recurrence = &search.Recurrence{Failure: s.Identity()}
	file := h.reproName(f)
	k, err := h.caseOf(f)
	if err != nil || k.Write(file) != nil {
		return ""
	}
	return harness.ShellWord("-sim.repro=" + file)
}
