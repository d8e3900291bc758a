package gotest

import (
	"context"
	"slices"
	"strings"

	"lightcone/internal/files/outdir"
	"lightcone/internal/search"
)

// Repeat implements search.Repeater. If two runs differ, it saves the logs of both.
func (u unit) Repeat(ctx context.Context, t search.Trial, first *search.Outcome, times int) error {
	// A difference in a whole package would not say which test is at fault. Shrinking repeats its failures anyway.
	if dependsOnMachine(first) || u.ordered && len(u.s.Order) == 0 {
		return nil
	}
	for range times {
		again, err := u.Run(ctx, t)
		if err != nil {
			return err
		}
		if m := search.Compare(t, first, again); m != nil && !dependsOnMachine(again) {
			m.One += "; log: " + u.saveLog(t.Seed, 1, first)
			m.Other += "; log: " + u.saveLog(t.Seed, 2, again)
			return m
		}
	}
	return nil
}

// processesOf returns the processes of a unit's run.
func processesOf(run *search.Outcome) (all []*execution) {
	for _, o := range run.Detail.([]*outcome) {
		if !slices.Contains(all, o.in) {
			all = append(all, o.in)
		}
	}
	return all
}

func dependsOnMachine(run *search.Outcome) bool {
	return slices.ContainsFunc(processesOf(run), func(e *execution) bool { return e.Ending.DependsOnMachine() })
}

// saveLog writes the log of the first or second run of a seed, and returns the name of the file or why there is none.
func (u unit) saveLog(seed uint64, number int, run *search.Outcome) string {
	var text strings.Builder
	for _, e := range processesOf(run) {
		text.WriteString(e.log.text() + allStacks(e.Goroutines))
	}
	dir := u.s.outputDir(u.p, strings.Join(u.tests, "+"))
	return outdir.SaveRun(dir, seed, number, text.String())
}
