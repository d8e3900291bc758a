package gotest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"lightcone/sim"
)

// examine completes the records after the survey.
func (s *session) examine(ctx context.Context) {
	for _, p := range s.packages {
		for _, e := range p.series {
			if e.grouping == alone && (!s.FailFast || s.Budget > 0) { // a test that had no time must not go unmentioned
				p.record(p, e.tests[0])
			}
		}
		for _, r := range p.sorted() {
			s.settleKnown(r)
			for _, t := range r.tallies() {
				t.recount()
			}
			r.forgetForeignExits()
		}
	}
	if s.Plain && s.Runs != 1 {
		for _, r := range s.problems() {
			s.comparePlain(ctx, r)
		}
	}
	s.diagnose(ctx)
}

// conclude reports the results, and returns the worst verdict.
func (s *session) conclude(ctx context.Context, complete bool) (sim.Verdict, error) {
	problems := s.problems()
	entries := s.entries(problems)
	s.progress.Set("")
	overview := s.overview(entries, complete)
	if !s.JSON {
		s.print(overview)
	}
	s.details(ctx, entries, screenLines-strings.Count(overview, "\n"), complete)
	s.progress.Set("")
	s.annotate(entries)
	s.remark(s.knownText() + s.staleReplays())
	err := s.save(problems)
	s.endStreams(complete)
	if err != nil {
		return sim.Undecided, err
	}
	if slices.ContainsFunc(s.packages, func(p *pkg) bool { return p.buildError != "" }) {
		return sim.Undecided, ErrBuild
	}
	return s.verdict(problems, complete), nil
}

// save writes the files that the flags ask for. An error does not cut the report short, so a full disk loses only files.
func (s *session) save(problems []*record) error {
	var errs []error
	if err := s.writeJUnit(); err != nil {
		errs = append(errs, fmt.Errorf("cannot write the JUnit report: %w", err))
	}
	written, err := s.writeKnown(problems)
	if err != nil {
		errs = append(errs, fmt.Errorf("cannot write the known failures: %w", err))
	}
	s.remark(written)
	return errors.Join(errs...)
}

// concludeEarly reports that no test has run, and why. An older JUnit report must not stay.
func (s *session) concludeEarly(why string) (sim.Verdict, error) {
	s.packages = nil
	s.Since = "" // the changes are not the reason
	s.remark(why)
	s.endStreams(false)
	return sim.Undecided, s.writeJUnit()
}

// note prints a line of progress that stays.
func (s *session) note(text string) { s.progress.Print(s.progress.Out, text+"\n") }

func (s *session) print(text string) { s.progress.Print(s.Stdout, text) }

// remark prints text that belongs to no package. Under -json it becomes output of the last one, since gotestsum counts
// anything on standard error as an error.
func (s *session) remark(text string) {
	if s.JSON {
		s.remarks += text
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
			if r.class().isProblem() && !r.hasReasonOfParent() {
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
	ranNothing := !slices.ContainsFunc(s.packages, (*pkg).ran) && len(s.packages) > 0 // under --since, no package need be affected
	if !complete || ranNothing || s.failsOn(untested) && slices.ContainsFunc(s.packages, (*pkg).untested) {
		verdict = sim.Undecided
	}
	for _, r := range problems {
		verdict = max(verdict, s.verdictOf(r))
	}
	return verdict
}

// counted returns the tests that the totals count. A test with subtests counts only if it has a problem of its own, or if it
// passes and they are all skipped.
func (p *pkg) counted() (tests []*record) {
	if p.exitsEarly() {
		return nil
	}
	all := p.sorted()
	for i, r := range all {
		end := i + 1
		for end < len(all) && slices.Contains(all[end].ancestors, r.name) {
			end++
		}
		subtests := all[i+1 : end]
		hasRun := func(sub *record) bool { return sub.class() != skips }
		switch c := r.class(); {
		case c < ofSubtests, c == skips && len(subtests) == 0, c == passes && !slices.ContainsFunc(subtests, hasRun):
			tests = append(tests, r)
		}
	}
	return tests
}

// ran reports whether any of a package's tests has run without being skipped.
func (p *pkg) ran() bool {
	return slices.ContainsFunc(p.counted(), func(r *record) bool { return r.class() != skips && r.class() != untested })
}

// untested reports whether the flags select tests of a package, and none of those has run.
func (p *pkg) untested() bool { return len(p.order) > 0 && !p.ran() }

// exitsEarly reports whether a package's setup exits with status 0 before any test has run.
func (p *pkg) exitsEarly() bool {
	r := p.records[startup]
	return p.onlySetup && r != nil && r.class() == skips
}

// title names a test, with its package if there are several.
func (s *session) title(r *record) string { return s.qualified(r.p, r.name) }

func (s *session) qualified(p *pkg, name string) string {
	if len(s.packages) == 1 && s.candidates <= 1 {
		return name
	}
	return s.argument(p)[0] + " " + name
}

// fewSeeds reports whether a test that fails with all its seeds may have had only one.
func (s *session) fewSeeds() bool { return s.Runs == 1 || s.FailFast }
