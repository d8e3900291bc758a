package command

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"lightcone/experiments/hunt"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/prose"
	"lightcone/internal/search"
)

// groups is what a hunt prints and saves about its groups of failures. It is a copy, so an interrupt can use it while the
// work goes on.
type groups struct {
	text    string
	summary []hunt.GroupSummary
	files   []result.File
	first   *scenario.Repro // of the first failure, not minimized; nil if it would not replay
}

// groupsOf describes the groups as they are now.
func groupsOf(found *hunt.Hunted, t *hunt.Triage, f hunting) groups {
	if _, differs := found.Nondeterministic(); differs { // no repro would replay
		return groups{text: t.Text(""), summary: t.Summary("")}
	}
	dir := f.dir(found)
	others, _ := found.OtherRepros(scenario.Execution{}) // it runs nothing
	g := groups{text: t.Text(dir), summary: t.Summary(dir), first: t.FirstRepro()}
	g.files = slices.Concat(t.Files(), others)
	return g
}

// unminimized gives the groups of a hunt their repros, without running anything.
func unminimized(found *hunt.Hunted, t *hunt.Triage, f hunting) explained {
	_ = t.AddRepros(scenario.Execution{})
	return explained{groups: groupsOf(found, t, f)}
}

// bySymptom groups a hunt's failures without running anything.
func bySymptom(found *hunt.Hunted) *hunt.Triage {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	t, _ := found.Triage(ctx) // only runs can fail
	return t
}

// The shares of the remaining budget for the steps after the seeds.
const (
	groupingShare = 0.25
	firstShare    = 0.6 // if other groups are to be minimized too
)

// triage groups the failures of a hunt, writes them to the list of known failures if asked to, and explains them. Even with an
// error, the result has all groups.
func (c *command) triage(ctx context.Context, found *hunt.Hunted, f hunting) (explained, error) {
	name := found.Scenario.Name
	if _, ok := found.Nondeterministic(); ok {
		return unminimized(found, bySymptom(found), f), nil
	}
	c.ifInterrupted(func() error { return c.concludeSearch(found, f) })
	c.stage("%s: grouping %s", name, prose.Count(len(found.Failures), "failure"))
	grouping, cancel := search.Share(ctx, groupingShare)
	defer cancel()
	t, err := found.Triage(grouping)
	if err != nil {
		return unminimized(found, bySymptom(found), f), err
	}
	rough := unminimized(found, t, f)
	writeKnown := func() error {
		c.writeKnown(f.writeKnown, t)
		return nil
	}
	_ = c.saveAndThen(writeKnown, func() error { return c.concludeHunt(found, f, rough) })

	others := t.Others()
	share := 1.0
	if len(others) > 0 {
		share = firstShare
	}
	first, cancel := search.Share(ctx, share)
	defer cancel()
	e, err := c.explainFirst(first, found, t, f, "repro.json", func(best *hunt.Shrunk) error {
		return c.concludeHunt(found, f, explained{shrunk: best, groups: rough.groups})
	})
	if _, differs := found.Nondeterministic(); differs {
		return unminimized(found, bySymptom(found), f), nil
	}
	if err != nil && !errors.Is(err, context.DeadlineExceeded) {
		e.groups = rough.groups
		return e, err
	}
	keep := func() {
		e.groups = groupsOf(found, t, f)
		soFar := e
		c.ifInterrupted(func() error { return c.concludeHunt(found, f, soFar) })
	}
	keep()
	for i, b := range others {
		number := slices.Index(t.Bugs, b) + 1
		c.stage("%s: minimizing group %d of %d", name, number, len(t.Bugs))
		own, cancel := search.Share(ctx, 1/float64(len(others)-i))
		err := t.ShrinkOther(f.shrinker(own), b)
		cancel()
		if err != nil && !errors.Is(err, context.DeadlineExceeded) {
			c.note("group %d was not minimized: %v", number, err)
		}
		keep()
	}
	return e, nil
}

// writeKnown adds the groups to a list of known failures, unless file is "". The hunt's results are worth reporting even if that fails.
func (c *command) writeKnown(file string, t *hunt.Triage) {
	if file == "" {
		return
	}
	c.stage("")
	switch added, err := t.WriteKnown(file, ""); {
	case err != nil:
		fmt.Fprintf(c.err, "%s: the known failures were not written: %v\n", c.name, err)
	case added > 0:
		fmt.Fprintf(c.err, "added %s to %s; give each a reason there\n", prose.Count(added, "known failure"), file)
	}
}
