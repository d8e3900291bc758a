package gotest

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// This file writes the summary, which has the totals and an entry for each cause.

// entry is the tests that have one problem for one reason. The first stands for all.
type entry []*record

// calledBy matches the place at which a test has used an unsupported feature.
var calledBy = regexp.MustCompile(` \(called by .*\)$`)

// entries groups problems, and keeps their order.
func (s *session) entries(problems []*record) (all []entry) {
	index := map[string]int{}
	for _, r := range problems {
		key := fmt.Sprintln(r.class(), s.verdictOf(r), r.plain, r.cause())
		i, known := index[key]
		if !known {
			i = len(all)
			index[key] = i
			all = append(all, nil)
		}
		all[i] = append(all[i], r)
	}
	return all
}

func (r *record) cause() string {
	switch c := r.class(); {
	case c.isFailure():
		text := r.p.importPath
		for _, d := range r.ways() {
			text += fmt.Sprintln("", d.cause, r.otherFindings(d))
		}
		return text
	case c == nondeterministic:
		return r.mismatch
	}
	return calledBy.ReplaceAllString(r.whyUnsimulated(), "")
}

func (s *session) heading(c class) string {
	if c == alwaysFails && s.fewSeeds() {
		return "Fails"
	}
	return classWords[c].heading
}

// overview returns the summary.
func (s *session) overview(entries []entry, complete bool) string {
	var b strings.Builder
	if s.Verbose {
		b.WriteString(s.logs())
	}
	b.WriteString(s.totals(s.packages, complete) + "\n" + s.sinceText())
	for _, p := range s.packages {
		switch {
		case p.buildError != "":
			fmt.Fprintf(&b, "\nCannot be built: %s\n%s\n", p.importPath, indent(p.buildError))
		case p.exitsEarly():
			fmt.Fprintf(&b, "%s exits before it runs any test\n", s.title(p.records[startup]))
		case p.untested() && !slices.ContainsFunc(p.order, func(r *record) bool { return r.class() == untested }):
			fmt.Fprintf(&b, "Every test of %s is skipped\n", p.importPath)
		}
	}
	var failing []string
	for i, e := range entries {
		r := e[0]
		if i == 0 || entries[i-1][0].class() != r.class() {
			fmt.Fprintf(&b, "\n%s:\n", s.heading(r.class()))
		}
		b.WriteString(s.lines(e))
		if s.verdictOf(r) != sim.Pass {
			failing = append(failing, s.title(r))
		}
	}
	end := s.costs(s.packages)
	if slices.ContainsFunc(entries, func(e entry) bool { return e[0].class().isFailure() && !s.getsDetails(e[0], entries) }) {
		end += "For the details of any failure, select its test with -run\n"
	}
	if len(s.FailOn) > 0 && len(entries) > 0 {
		end += "Selected by --fail-on: " + cmp.Or(s.some(failing), "none of these") + "\n"
	}
	if end != "" && len(entries) > 0 {
		b.WriteString("\n")
	}
	return b.String() + end
}

// lines returns the lines of an entry.
func (s *session) lines(e entry) string {
	text := fmt.Sprintf("  %s: %s\n", s.title(e[0]), e[0].finding()) + e[0].listOfWays()
	switch {
	case len(e) == 1:
		return text
	case e[0].class().isFailure(): // a failure is never left out
		return text + "    likewise: " + strings.Join(s.names(e), ", ") + "\n"
	}
	return text + "    likewise: " + s.some(s.names(e)) + "\n"
}

// names lists the tests of an entry after the first. Many subtests of one test are only counted, except under -v.
func (s *session) names(e entry) (names []string) {
	const maxSubtests = 3
	nameOf := func(r *record, name string) string {
		if r.p == e[0].p {
			return name
		}
		return s.qualified(r.p, name)
	}
	subtests := map[string]int{}
	for _, r := range e[1:] {
		if r.name != r.top() {
			subtests[nameOf(r, r.top())]++
		}
	}
	for _, r := range e[1:] {
		name := nameOf(r, r.name)
		if top := nameOf(r, r.top()); subtests[top] > maxSubtests && name != top && !s.Verbose {
			name = fmt.Sprintf("%d subtests of %s", subtests[top], top)
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// finding says in one line what the seeds have shown about a test.
func (r *record) finding() string {
	switch r.class() {
	case nondeterministic:
		return fmt.Sprintf("two runs of seed %d differ", r.mismatchJob.Seed)
	case cannotBeSimulated:
		return r.whyUnsimulated()
	case untested:
		return "no run ended in time"
	case failsAsKnown:
		return "has known failures in " + prose.Count(r.knownRuns(), "run")
	case ofSubtests, skips, passes:
		return ""
	}
	ways := r.ways()
	if len(ways) == 1 {
		return joinFindings(r.findingOf(ways[0]), r.plain)
	}
	text := fmt.Sprintf("fails in %d ways", len(ways))
	if seeds := r.alone.failedSeeds; len(seeds) > 0 {
		text += fmt.Sprintf(", in %d of %s", len(seeds), prose.Count(r.seedsIn(&r.alone), "seed"))
	}
	return joinFindings(text, r.plain)
}

// listOfWays returns two lines for each failure of a test, or "" unless it has several.
func (r *record) listOfWays() (text string) {
	ways := r.ways()
	if len(ways) < 2 || !r.class().isFailure() {
		return ""
	}
	for i, d := range ways {
		if i == maxExplained {
			return text + fmt.Sprintf("    and %d more\n", len(ways)-i)
		}
		text += fmt.Sprintf("    %d. %s\n       %s\n", i+1, d.title(), r.findingOf(d))
	}
	return text
}

// findingOf says in one line what the seeds have shown about one failure of a test.
func (r *record) findingOf(d *diagnosis) string {
	return joinFindings(r.frequency(d), d.needs, r.otherFindings(d))
}

// frequency says how often a test has had a failure, unless its seeds do not matter.
func (r *record) frequency(d *diagnosis) string {
	var text string
	switch {
	case d.class == dependsOnOrder, d.class == needsEarlier:
		return ""
	case d.tally == &r.ordered:
		return "fails in " + prose.Count(len(d.seeds), "run") + " of all tests in one process"
	case d.class != alwaysFails || !r.isEverySeed(d.tally, d.seeds):
		text = fmt.Sprintf("fails in %d of %d seeds (%s)", len(d.seeds), d.runs, someSeeds(d.seeds))
	case len(d.seeds) == 1:
		text = fmt.Sprint("fails with seed ", d.seeds[0])
	default:
		text = fmt.Sprintf("fails in all %d seeds", len(d.seeds))
	}
	if d.tally == &r.together {
		text += ", but only in parallel with other tests"
	}
	return text
}

// otherFindings describes the same failure in other kinds of processes, if it is of other classes there.
func (r *record) otherFindings(leading *diagnosis) (text string) {
	last := leading.class
	for _, d := range r.diagnoses {
		if d.bug == leading.bug && d.class != last {
			text = joinFindings(text, "in other runs: "+cmp.Or(d.needs, classWords[d.class].count))
			last = d.class
		}
	}
	return text
}

func joinFindings(parts ...string) string {
	return strings.Join(filter(parts, func(part string) bool { return part != "" }), "; ")
}

func someSeeds(seeds []uint64) string {
	const limit = 6
	text := strings.Trim(fmt.Sprint(seeds[:min(len(seeds), limit)]), "[]")
	if len(seeds) > limit {
		text += " ..."
	}
	return text
}

// totals counts the tests of some packages by class.
func (s *session) totals(packages []*pkg, complete bool) string {
	counts := map[class]int{}
	tests := 0
	for _, p := range packages {
		for _, r := range p.counted() {
			counts[r.class()]++
			tests++
		}
	}
	if tests == 0 {
		return "No test has run"
	}
	parts := []string{fmt.Sprint(counts[passes], " pass")}
	for c := range passes {
		word := classWords[c].count
		if c == alwaysFails && s.fewSeeds() {
			word = "fail"
		}
		if counts[c] > 0 {
			parts = append(parts, fmt.Sprint(counts[c], " ", word))
		}
	}
	text := fmt.Sprintf("%s, %s: %s", prose.Count(tests, "test"), prose.Count(s.seeds(packages), "seed"), strings.Join(parts, ", "))
	if !complete {
		text += " (interrupted)"
	}
	return text
}
