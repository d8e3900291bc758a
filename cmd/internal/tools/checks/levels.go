package main

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
)

// release runs the checks of a release that have not passed on this commit or, if since is not "", from that commit on.
func (r *runner) release(since string) error {
	commit := currentCommit()
	accepted := []string{commit}
	if since != "" {
		earlier, err := commitsSince(since)
		if err != nil {
			return err
		}
		accepted = append(accepted, earlier...)
	}
	all := r.table.where(func(c *check) bool { return c.Level == quickLevel || c.Level == releaseLevel })
	var pending []*check
	for _, c := range all {
		if last := r.history[c.Name]; last.Passed && last.Commit != noCommit && slices.Contains(accepted, last.Commit) {
			fmt.Fprintf(r.out, "%s, earlier on %s\n", last, last.Commit)
		} else {
			pending = append(pending, c)
		}
	}
	if err := r.runAll(pending, 0); err != nil {
		return fmt.Errorf("not ready for a release: %w", err)
	}
	cpu := 0.0
	for _, c := range all {
		last := r.history[c.Name]
		if !slices.Contains(accepted, last.Commit) {
			return errors.New("not ready for a release: files have changed during the checks; run them again")
		}
		cpu += last.CPU
	}
	fmt.Fprintf(r.out, "Ready for a release: %d checks passed in %.0f CPU minutes.\n", len(all), cpu/60)
	return nil
}

// lastRange is the largest value of LIGHTCONE_RANGE.
const lastRange = 1_000_000

// soak keeps running the stalest check that fits in the remaining time. It never stops a check, since a part of a sample
// would decide nothing.
func (r *runner) soak(budget time.Duration) error {
	began := r.now()
	candidates := r.table.where(func(c *check) bool { return c.Level == soakLevel })
	candidates = slices.DeleteFunc(candidates, func(c *check) bool {
		packages := r.table.missing([]*check{c})
		if packages != nil {
			fmt.Fprintf(r.out, "%s cannot run without %s; .ci/install installs that.\n", c.Name, strings.Join(packages, " "))
		}
		return packages != nil
	})
	var failed []string
	passed := 0
	for {
		slices.SortStableFunc(candidates, func(a, b *check) int { return r.history[a.Name].Began.Compare(r.history[b.Name].Began) })
		left := budget - r.now().Sub(began)
		i := slices.IndexFunc(candidates, func(c *check) bool { return r.expected(c) <= left })
		if i < 0 {
			break
		}
		c := candidates[i]
		err := r.runAll([]*check{c}, 1+rand.IntN(lastRange))
		if err == nil {
			passed++
		} else {
			failed = append(failed, err.Error())
		}
		if err != nil || !c.Seeded { // it would only repeat itself
			candidates = slices.Delete(candidates, i, i+1)
		}
	}
	var skipped []string
	for _, c := range candidates {
		if r.history[c.Name].Began.Before(began) {
			skipped = append(skipped, c.Name)
		}
	}
	if skipped != nil {
		fmt.Fprintf(r.out, "No time was left for: %s.\n", strings.Join(skipped, ", "))
	}
	switch {
	case failed != nil:
		return errors.New(strings.Join(failed, "; "))
	case passed == 0:
		return fmt.Errorf("no check fits in %v; raise TIME", budget)
	}
	return nil
}

// expected returns how long a check is likely to take on this machine.
func (r *runner) expected(c *check) time.Duration {
	seconds := c.Minutes * 60
	if last := r.history[c.Name]; last.Passed {
		seconds = last.Seconds
	}
	return time.Duration(seconds * float64(time.Second))
}

func (r *runner) list() {
	w := tabwriter.NewWriter(r.out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "check\tlevel\tlatest result\tabout")
	for _, c := range r.table.Checks {
		latest := "-"
		if last, hasRun := r.history[c.Name]; hasRun {
			latest = fmt.Sprintf("%s on %s, %.0f CPU s", last.verdict(), last.Began.Format(time.DateOnly), last.CPU)
		}
		about := c.About
		if c.Needs != nil {
			about += " (needs " + strings.Join(c.Needs, ", ") + ")"
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", c.Name, cmp.Or(c.Level, "-"), latest, about)
		switch c.Protects {
		case "":
		case ownCode:
			fmt.Fprintln(w, "\t\t\t  it protects our own code")
		default:
			fmt.Fprintf(w, "\t\t\t  it protects a claim in %s\n", c.Protects)
		}
		for _, change := range c.Changes {
			fmt.Fprintf(w, "\t\t\t  run it if you change %s\n", change)
		}
	}
	w.Flush()
}
