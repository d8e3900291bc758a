package gotest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"lightcone/internal/search"
	"lightcone/internal/text/spell"
)

// This file reports the failures that no seed of the survey had, but that turn up while another is shrunk or measured.

// sightings holds the first run with each such failure of a test.
type sightings struct {
	mu  sync.Mutex
	all []*outcome
}

// notice notes the failures of a run that are new to a test. Calls may be concurrent.
func (r *record) notice(run *outcome) {
	const limit = 20 // a test may fail with another message each time
	r.sighted.mu.Lock()
	defer r.sighted.mu.Unlock()
	for _, o := range run.failures() {
		inSurvey := slices.ContainsFunc(r.tallies(), func(t *tally) bool { return t.kept[o.identity] != nil })
		isNoted := slices.ContainsFunc(r.sighted.all, func(other *outcome) bool { return other.identity == o.identity })
		if !inSurvey && !isNoted && len(r.sighted.all) < limit {
			r.sighted.all = append(r.sighted.all, o)
		}
	}
}

// sightingsText saves a repro for each of a test's first few sightings that are not known, and returns their lines. A failure
// with an identity in seen is left out. newRepro returns a repro without its run.
func (s *session) sightingsText(ctx context.Context, r *record, seen []string, newRepro func(*outcome) *repro) (text string) {
	const limit = 5
	all := filter(r.sighted.all, func(o *outcome) bool {
		isSeen := slices.Contains(seen, o.identity) || slices.Contains(seen, o.text())
		return !isSeen && s.knownEntry(r.name, search.Failure{Symptom: o.asSymptom(), Facts: o.in.factsOf(o.test)}) == nil
	})
	slices.SortFunc(all, func(a, b *outcome) int { return strings.Compare(a.identity, b.identity) })
	for _, o := range all[:min(len(all), limit)] {
		seed := o.in.job.Seed
		saved := newRepro(o)
		saved.setRun(r.p, o)
		s.progress.Set("measuring another failure of %s", r.name)
		suspect{s, r.p, saved}.measure(ctx) // without rates, the repro could not confirm a fix
		files := s.claimFiles(r.p, s.filesOf(r.p, r.name, seed), saved, o)
		text += fmt.Sprintf("also found, in a variation of seed %d: %s\n", seed, spell.Line(o.title(), longestTitle))
		text += indent(s.saveRepro(saved, files+".json") + "\n")
	}
	s.progress.Set("")
	return text
}

// reportSightings prints the sightings of some tests after their details, and adds them to their reports.
func (s *session) reportSightings(ctx context.Context, tests []*record) {
	for _, r := range tests {
		text := s.sightingsText(ctx, r, nil, func(o *outcome) *repro {
			g := &group{target: target{test: r.name, identity: o.identity}, candidates: []*outcome{o}}
			return s.newRepro(r, g, o)
		})
		r.report += text
		if text != "" && !s.JSON {
			s.print("\n--- FAIL: " + s.title(r) + "\n" + indent(text))
		}
	}
}

// reportSightings prints the failures of a repro's test whose identities are not in seen.
func (u suspect) reportSightings(ctx context.Context, seen []string) {
	u.s.print(u.s.sightingsText(ctx, u.p.records[u.repro.Test], seen, func(o *outcome) *repro {
		saved := *u.repro
		saved.Recurrence = search.Recurrence{Failure: o.identity, Others: slices.Clone(seen)}
		return &saved
	}))
}
