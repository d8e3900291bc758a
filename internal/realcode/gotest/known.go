package gotest

import (
	"context"
	"slices"
	"strings"

	"lightcone/internal/search"
	"lightcone/internal/search/known"
)

// knownEntry returns the entry that covers a test's failure, or nil.
func (s *session) knownEntry(test string, f search.Failure) *known.Entry {
	// A failure without faults takes no rerun to match, so nothing can go wrong.
	entry, _ := s.known.For(test).Match(context.Background(), &search.Search{}, f)
	return entry
}

// rateOf returns how often a test has failed as an entry says. It counts the runs in all kinds of processes, as the entry does.
func (r *record) rateOf(e *known.Entry) search.Count {
	return search.Count{Failed: r.matched[e], Runs: r.allRuns()}
}

// hasOutgrownEntry reports whether a known failure of a test has become so much more frequent that it is new.
func (r *record) hasOutgrownEntry() bool {
	for e := range r.matched {
		if e.IsOutgrown(r.rateOf(e)) {
			return true
		}
	}
	return false
}

// settleKnown withdraws the entries that a test has outgrown, and counts the others as matches. It waits for all of the test's
// runs, since the order in which they end depends on the workers.
func (s *session) settleKnown(r *record) {
	for e, runs := range r.matched {
		for range runs {
			s.matched.Add(e, r.rateOf(e))
		}
	}
	for _, t := range r.tallies() {
		for _, f := range t.failures {
			s.matched.SetExample(f.entry, f.Symptom)
			if f.entry != nil && f.entry.IsOutgrown(r.rateOf(f.entry)) {
				f.entry = nil
			}
		}
	}
}

// knownText lists the known failures with their counts. It leaves out the entries that the session has not looked for.
func (s *session) knownText() string {
	if s.known == nil {
		return ""
	}
	tried := &known.List{File: s.known.File}
	for _, e := range s.known.Entries {
		if s.matched.Runs(e) > 0 || s.looksFor(e) {
			tried.Entries = append(tried.Entries, e)
		}
	}
	return s.matched.Report(tried)
}

// looksFor reports whether the session's runs could show an entry's failure. A data race needs the detector, and the seeds of
// checkRaces are too few for any other failure.
func (s *session) looksFor(e *known.Entry) bool {
	isRace := strings.HasPrefix(e.Failure, raceSymptom)
	if isRace && !s.Race || !isRace && s.only != nil {
		return false
	}
	hasAllTests := s.Run == "" && s.Skip == "" && s.only == nil
	return hasAllTests || e.Test == "" || slices.ContainsFunc(s.packages, func(p *pkg) bool { return p.records[e.Test] != nil })
}

// writeKnown obeys --write-known, and returns the line that says so.
func (s *session) writeKnown(problems []*record) (string, error) {
	if s.WriteKnown == "" {
		return "", nil
	}
	total, err := known.Append(s.WriteKnown, "", nil, 0) // --known needs the file even if nothing fails
	if err != nil {
		return "", err
	}
	for _, r := range problems {
		added, err := known.Append(s.WriteKnown, r.name, r.bugs, r.allRuns())
		if err != nil {
			return "", err
		}
		total += added
	}
	return known.AddedText(s.WriteKnown, total) + "\n", nil
}
