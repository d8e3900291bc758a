package mutate

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/host/build"
	"lightcone/internal/mutate"
	"lightcone/internal/search/harness"
	"lightcone/internal/search/mutant"
	"lightcone/internal/text/prose"
)

func (c *command) print(a *mutate.Audit) {
	if a.Failure != "" {
		fmt.Fprintf(c.Out, "%s: the tests fail without any change; fix that first.\n\n%s\n", c.Package, a.Failure)
		return
	}
	c.printBug(a.Results)
	c.printCounts(a)
	c.printFindings(a)
	if c.verbose {
		fmt.Fprintln(c.Out)
		for _, r := range a.Results {
			fmt.Fprintf(c.Out, "%s: %s\n    %s\n", place(r), r.Change, verdictOf(r))
		}
	}
}

// printBug prints the first bug of the original. Any others are most likely the same.
func (c *command) printBug(results []*mutate.Result) {
	for _, r := range results {
		if r.Bug == nil {
			continue
		}
		c.Say("The unchanged code has a bug that its hunt has missed; fix that first.")
		fmt.Fprintf(c.Out, "  %s\n", strings.ReplaceAll(r.Bug.Failure, "\n", "\n  "))
		if r.Bug.Repro != "" {
			fmt.Fprintf(c.Out, "  replay: %s\n", c.replayOf(r))
		}
		fmt.Fprintln(c.Out)
		return
	}
}

func (c *command) replayOf(r *mutate.Result) string {
	test, _, _ := strings.Cut(r.BugTest, "/")
	words := []string{"go", "test", asPackage(c.Package), "-run", "^" + test + "$", "--sim.repro=" + r.Bug.Repro}
	words = slices.Insert(words, 2, build.Flags(c.Tags, "")...)
	return strings.Join(prose.Strings(words, harness.ShellWord), " ")
}

// asPackage adds the prefix that go test needs before the name of a folder.
func asPackage(path string) string {
	if filepath.IsAbs(path) || strings.Contains(strings.Split(path, "/")[0], ".") {
		return path
	}
	return "./" + path
}

func (c *command) printCounts(a *mutate.Audit) {
	counts := map[mutate.Verdict]int{}
	catchers := map[mutant.Catcher]int{}
	for _, r := range a.Results {
		counts[r.Verdict]++
		if r.Verdict == mutate.Caught {
			catchers[r.CaughtBy]++
		}
	}
	tried := len(a.Results) - counts[mutate.Untried]
	size := prose.Count(tried, "change")
	if tried < a.Total {
		size = fmt.Sprintf("%d of %s", tried, prose.Count(a.Total, "change"))
	}
	if a.Interrupted {
		size = "interrupted after " + size
	}
	parts := []string{fmt.Sprintf("%d caught", counts[mutate.Caught]), fmt.Sprintf("%d unnoticed", counts[mutate.Unnoticed])}
	for _, v := range []mutate.Verdict{mutate.Harmless, mutate.NeverRan, mutate.MetBug} {
		if counts[v] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", counts[v], v))
		}
	}
	c.Say("%s: %s: %s", c.Package, size, strings.Join(parts, ", "))

	var caught []string
	for _, name := range a.Properties { // one that has caught nothing is worth seeing
		by := mutant.Catcher{Property: name}
		caught = append(caught, fmt.Sprintf("%s %d", catcherText(by), catchers[by]))
		delete(catchers, by)
	}
	byText := func(a, b mutant.Catcher) int { return cmp.Compare(catcherText(a), catcherText(b)) }
	for _, by := range slices.SortedFunc(maps.Keys(catchers), byText) {
		caught = append(caught, fmt.Sprintf("%s %d", catcherText(by), catchers[by]))
	}
	if caught != nil {
		c.Say("caught by: %s", strings.Join(caught, ", "))
	}
	if a.Unreliable != nil {
		c.Say("left out after failing without any change: %s", strings.Join(a.Unreliable, ", "))
	}
}

func catcherText(by mutant.Catcher) string {
	if by.Property != "" {
		return strconv.Quote(by.Property)
	}
	return by.Other
}

func (c *command) printFindings(a *mutate.Audit) {
	switch {
	case len(a.Findings) == 0 && !a.Interrupted:
		fmt.Fprintln(c.Out, "\nNo finding.")
	case len(a.Findings) > 0 && a.Interrupted:
		fmt.Fprintln(c.Out, "\nThe first runs of the hunts still pass if:")
	case len(a.Findings) > 0:
		fmt.Fprintln(c.Out, "\nThe tests still pass if:")
	}
	isShown := map[*mutate.Result]bool{}
	for i, f := range a.Findings {
		for _, r := range append(f.Others, f.Example) {
			isShown[r] = true
		}
		c.indented(fmt.Sprintf("%d. ", i+1), headline(f))
		if f.Example.Verdict == mutate.NeverRan {
			continue
		}
		c.indented("   ", place(f.Example)+": "+f.Example.Change)
		if len(f.Others) == 0 {
			c.indented("   ", adviceFor(f))
			continue
		}
		c.indented("   ", adviceFor(f)+" Similar:")
		c.printChanges(f.Others)
	}
	rest := slices.DeleteFunc(slices.Clone(a.Results), func(r *mutate.Result) bool { return r.Verdict != mutate.Unnoticed || isShown[r] })
	if len(rest) > 0 && !c.verbose {
		fmt.Fprintln(c.Out, "\nLesser changes that went unnoticed (--verbose describes their effects):")
		c.printChanges(rest)
	}
}

func (c *command) printChanges(results []*mutate.Result) {
	for _, r := range slices.SortedStableFunc(slices.Values(results), byPlace) {
		c.indented("   ", place(r)+": "+r.Change)
	}
}

func byPlace(a, b *mutate.Result) int {
	return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line))
}

func (c *command) indented(prefix, text string) {
	margin := strings.Repeat(" ", len(prefix))
	lines := prose.Wrap(text, "", prose.AtMost(c.Width()-len(margin)))
	fmt.Fprintln(c.Out, prefix+strings.Join(lines, "\n"+margin))
}

func headline(f *mutate.Finding) string {
	if f.Example.Verdict == mutate.NeverRan {
		return "these lines are wrong, since no run reaches them: " + places(append(f.Others, f.Example))
	}
	return effectText(f.Example.Effect)
}

func effectText(e *mutant.Effect) string {
	if e.Seed == 0 {
		return e.Text
	}
	return fmt.Sprintf("%s (seed %d)", e.Text, e.Seed)
}

func adviceFor(f *mutate.Finding) string {
	if faults := f.Example.Effect.Faults; faults != "" {
		return "A fault seems to be missing: " + faults + " catches it."
	}
	return "A property seems to be missing, or the hunts are too short."
}

func verdictOf(r *mutate.Result) string {
	switch {
	case r.Verdict == mutate.Caught:
		return "caught by " + catcherText(r.CaughtBy)
	case r.Verdict == mutate.Unnoticed && r.IsConfirmed:
		return "unnoticed: " + effectText(r.Effect)
	case r.Verdict == mutate.Unnoticed:
		return "unnoticed in the first runs: " + effectText(r.Effect)
	}
	return string(r.Verdict)
}

func place(r *mutate.Result) string { return fmt.Sprintf("%s:%d", filepath.Base(r.File), r.Line) }

// places lists the first lines of some mutants, as in "a.go:1, 5, b.go:2".
func places(results []*mutate.Result) string {
	const most = 20
	var list []string
	last := &mutate.Mutant{}
	for _, r := range slices.SortedFunc(slices.Values(results), byPlace) {
		if r.File != last.File {
			list = append(list, place(r))
		} else if r.Line != last.Line {
			list = append(list, strconv.Itoa(r.Line))
		}
		last = r.Mutant
	}
	if len(list) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(list[:most], ", "), len(list)-most)
	}
	return strings.Join(list, ", ")
}
