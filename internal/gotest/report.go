package gotest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/prose"
	"lightcone/sim"
)

// mostShrunk is the number of failures that one command shrinks. The replay command of each other one shrinks it.
const mostShrunk = 25

// conclude reports the results of the survey, and returns the worst verdict.
func (s *session) conclude(ctx context.Context, complete bool) (sim.Verdict, error) {
	if s.Plain && s.Runs != 1 {
		for _, r := range s.problems() {
			s.comparePlain(ctx, r)
		}
	}
	problems := s.problems()
	s.progress.set("")
	if !s.JSON {
		s.print(s.overview(problems, complete))
	}
	for i, r := range problems {
		r.report = s.describe(ctx, r, i < mostShrunk && s.Shrink > 0 && len(r.excused.failures) == 0 && ctx.Err() == nil)
		if !s.JSON && r.report != "" {
			s.print(fmt.Sprintf("\n--- %s: %s\n%s", labels[r.class()], s.title(r), indent(r.report)))
		}
	}
	if s.JSON {
		s.print(s.events(complete))
	} else if slices.ContainsFunc(problems, func(r *record) bool { return r.report != "" }) && s.Runs != 1 {
		s.print("\n" + s.totals(s.packages, complete) + "\n")
	}
	written, err := s.writeKnown(problems)
	if err != nil {
		return sim.Undecided, fmt.Errorf("cannot write the known failures: %w", err)
	}
	s.remark(s.knownText() + written + s.staleReplays())
	if slices.ContainsFunc(s.packages, func(p *pkg) bool { return p.buildError != "" }) {
		return sim.Undecided, ErrBuild
	}
	return s.verdict(problems, complete), nil
}

func (s *session) print(text string) { s.progress.print(s.Stdout, text) }

// remark prints text that has no event under -json.
func (s *session) remark(text string) {
	if s.JSON {
		s.progress.print(s.Stderr, text)
	} else {
		s.print(text)
	}
}

func indent(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		b.WriteString("    " + line)
	}
	return b.String()
}

// problems returns the tests that the report lists, by class, and then those that fail most often first.
func (s *session) problems() []*record {
	var all []*record
	for _, p := range s.packages {
		for _, r := range p.sorted() {
			if r.class() <= cannotBeSimulated && !r.hasReasonOfParent() {
				all = append(all, r)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b *record) int {
		return cmp.Or(cmp.Compare(a.class(), b.class()), cmp.Compare(len(b.failing().failedSeeds), len(a.failing().failedSeeds)))
	})
	return all
}

// hasReasonOfParent reports whether a subtest cannot be simulated only because its top-level test cannot.
func (r *record) hasReasonOfParent() bool {
	top := r.p.records[r.top()]
	return r.class() == cannotBeSimulated && top != nil && top != r && top.whyUnsimulated() == r.whyUnsimulated() &&
		top.class() == cannotBeSimulated
}

func (s *session) verdict(problems []*record, complete bool) sim.Verdict {
	verdict := sim.Pass
	if !complete || !slices.ContainsFunc(s.packages, (*pkg).ran) || slices.ContainsFunc(s.packages, (*pkg).untested) {
		verdict = sim.Undecided
	}
	for _, r := range problems {
		verdict = max(verdict, verdicts[r.class()])
	}
	return verdict
}

// counted returns the tests that the totals count. A test with subtests counts only if it has a problem of its own.
func (p *pkg) counted() (tests []*record) {
	if p.exitsEarly() {
		return nil
	}
	all := p.sorted()
	for i, r := range all {
		isParent := i+1 < len(all) && slices.Contains(all[i+1].ancestors, r.name)
		if c := r.class(); c < ofSubtests || c > ofSubtests && !isParent {
			tests = append(tests, r)
		}
	}
	return tests
}

// ran reports whether any of a package's tests has run without being skipped.
func (p *pkg) ran() bool {
	return slices.ContainsFunc(p.counted(), func(r *record) bool { return r.class() != skips })
}

// untested reports whether the flags select tests of a package, and none of those has run.
func (p *pkg) untested() bool { return len(p.order) > 0 && !p.ran() }

// exitsEarly reports whether a package's setup exits with status 0 before any test has run.
func (p *pkg) exitsEarly() bool {
	r := p.records[startup]
	return r != nil && r.class() == skips
}

var verdicts = map[class]sim.Verdict{
	flaky:             sim.Violation,
	alwaysFails:       sim.Violation,
	flakyIfHarsh:      sim.Violation,
	nondeterministic:  sim.Nondeterminism,
	cannotBeSimulated: sim.Undecided,
}

var labels = map[class]string{flaky: "FLAKY", flakyIfHarsh: "FLAKY", alwaysFails: "FAIL", nondeterministic: "NONDETERMINISTIC"}

// title names a test, with its package if there are several.
func (s *session) title(r *record) string {
	if len(s.packages) == 1 {
		return r.name
	}
	return s.argument(r.p)[0] + " " + r.name
}

// fewSeeds reports whether a test that fails with all its seeds may have had only one.
func (s *session) fewSeeds() bool { return s.Runs == 1 || s.FailFast }

func (s *session) heading(c class) string {
	switch {
	case c == flaky:
		return "Flaky"
	case c == flakyIfHarsh:
		return "Flaky under harsh conditions"
	case c == alwaysFails && s.fewSeeds():
		return "Fails"
	case c == alwaysFails:
		return "Always fails in simulation"
	case c == nondeterministic:
		return "Nondeterministic"
	}
	return "Cannot be simulated"
}

// overview returns the totals, and a line for each test that has a problem.
func (s *session) overview(problems []*record, complete bool) string {
	var b strings.Builder
	if s.Verbose {
		b.WriteString(s.logs())
	}
	b.WriteString(s.totals(s.packages, complete) + "\n")
	for _, p := range s.packages {
		if p.buildError != "" {
			fmt.Fprintf(&b, "\nCannot be built: %s\n%s\n", p.importPath, indent(p.buildError))
		}
	}
	for _, p := range s.packages {
		if p.exitsEarly() {
			fmt.Fprintf(&b, "%s exits before it runs any test\n", s.title(p.records[startup]))
		} else if p.untested() {
			fmt.Fprintf(&b, "Every test of %s is skipped\n", p.importPath)
		}
	}
	for i, r := range problems {
		if i == 0 || problems[i-1].class() != r.class() {
			fmt.Fprintf(&b, "\n%s:\n", s.heading(r.class()))
		}
		fmt.Fprintf(&b, "  %s: %s\n", s.title(r), r.finding())
	}
	return b.String()
}

// finding says in one line what the seeds have shown about a test.
func (r *record) finding() string {
	t := r.failing()
	var text string
	switch r.class() {
	case nondeterministic:
		return fmt.Sprintf("two runs of seed %d differ", r.mismatchSeed)
	case cannotBeSimulated:
		return r.whyUnsimulated()
	case failsAsKnown:
		return "has known failures in " + prose.Count(r.alone.known+r.together.known, "run")
	case flaky, flakyIfHarsh:
		text = fmt.Sprintf("fails in %d of %d seeds (%s)", len(t.failedSeeds), r.seeds(), someSeeds(t.failedSeeds))
	case alwaysFails:
		text = fmt.Sprintf("fails in all %d seeds", len(t.failedSeeds))
		if len(t.failedSeeds) == 1 {
			text = fmt.Sprint("fails with seed ", t.failedSeeds[0])
		}
	}
	if r.class() == flakyIfHarsh {
		text += ", with " + t.failures[0].in.harshness()
	}
	if t == &r.together {
		text += ", but only in parallel with other tests"
	}
	if r.plain != "" {
		text += "; " + r.plain
	}
	return text
}

func someSeeds(seeds []uint64) string {
	const most = 6
	text := strings.Trim(fmt.Sprint(seeds[:min(len(seeds), most)]), "[]")
	if len(seeds) > most {
		text += " ..."
	}
	return text
}

const whyNondeterministic = "The test depends on something that a seed does not fix, such as addresses, memory statistics or files that change.\n"

// describe returns the details of a test's problem, or "" if its finding says all.
func (s *session) describe(ctx context.Context, r *record, shrink bool) string {
	switch r.class() {
	case flaky, alwaysFails, flakyIfHarsh:
		text := s.describeFailure(ctx, r, shrink)
		if r.class() == alwaysFails && !s.Plain && !s.fewSeeds() {
			text += "--plain also runs the test outside the simulation, to tell whether the simulation is at fault\n"
		}
		return text
	case nondeterministic:
		return r.mismatch + "\n" +
			whyNondeterministic +
			"replay: " + s.replayCommand(r.p, r.mismatchTests, r.mismatchSeed) + "\n"
	}
	return ""
}

// totals counts the tests of some packages by class.
func (s *session) totals(packages []*pkg, complete bool) string {
	counts := map[class]int{}
	tests, seeds := 0, 0
	for _, p := range packages {
		for _, r := range p.order {
			seeds = max(seeds, r.alone.runs)
		}
		for _, r := range p.counted() {
			counts[r.class()]++
			tests++
		}
	}
	if tests == 0 {
		return "No test has run"
	}
	fails := "always fail"
	if s.fewSeeds() {
		fails = "fail"
	}
	parts := []string{fmt.Sprint(counts[passes], " pass")}
	words := []string{
		flaky:             "flaky",
		alwaysFails:       fails,
		flakyIfHarsh:      "flaky under harsh conditions",
		nondeterministic:  "nondeterministic",
		cannotBeSimulated: "cannot be simulated",
		failsAsKnown:      "with known failures",
		skips:             "skipped",
	}
	for c, word := range words {
		if n := counts[class(c)]; n > 0 {
			parts = append(parts, fmt.Sprint(n, " ", word))
		}
	}
	text := fmt.Sprintf("%s, %s: %s", prose.Count(tests, "test"), prose.Count(seeds, "seed"), strings.Join(parts, ", "))
	if !complete {
		text += " (interrupted)"
	}
	return text
}
