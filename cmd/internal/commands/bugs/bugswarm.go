package bugs

import (
	"fmt"
	"slices"
	"strconv"

	"lightcone/cmd/internal/cli"
	"lightcone/internal/hunt"
	"lightcone/internal/stats"
)

// unhinted returns the table row of a bug that was hunted with --swarm.
func unhinted(f *hunt.BugFate, paint cli.Painter) []string {
	row := fate(f, paint)
	name, tried, failed := row[0], row[1], row[2]
	if f.Scripted {
		return []string{name, "", "", "", "", "", "not hunted: no scenario uses this protocol"}
	}
	seconds := func(s float64) string {
		if s == 0 {
			return ""
		}
		return fmt.Sprintf("%.1f", s)
	}
	var size, runs string
	if f.Shrunk != nil {
		before, after := f.Shrunk.Lengths()
		size, runs = fmt.Sprintf("%d → %d", before, after), strconv.Itoa(f.Shrunk.Runs)
	}
	if f.Unjudged > 0 && !f.Caught {
		failed += fmt.Sprintf(" (%d runs undecided or at a limit)", f.Unjudged)
	}
	return []string{name, tried, seconds(f.Finding.Seconds()), size, runs, seconds(f.Shrinking.Seconds()), failed}
}

// medians returns the summary line of a hunt with --swarm.
func medians(fates []*hunt.BugFate) string {
	var seconds, lines []float64
	planted := 0
	for _, f := range fates {
		if f.Bug.Name == "" {
			continue
		}
		planted++
		if f.Shrunk != nil {
			_, after := f.Shrunk.Lengths()
			seconds, lines = append(seconds, (f.Finding+f.Shrinking).Seconds()), append(lines, float64(after))
		}
	}
	text := fmt.Sprintf("%d of %d caught", len(lines), planted)
	if len(lines) == 0 {
		return text
	}
	slices.Sort(lines)
	slices.Sort(seconds)
	return fmt.Sprintf("%s; median size of a minimized failure: %g; CPU seconds to find and shrink: median %.1f, maximum %.1f",
		text, stats.InterpolatedQuantile(lines, 0.5), stats.InterpolatedQuantile(seconds, 0.5), slices.Max(seconds))
}
