// Package known reads, matches and writes lists of known failures. A list is a text file with a paragraph for each failure:
//
//	failure: violation of linearizable
//	needs: a crash
//	rate: 12 of 200
//	reason: save does not sync, see issue 12
//
// The format needs no library, so that the tests that use it need none either.
package known

import (
	"context"
	"slices"
	"strings"

	"lightcone/internal/search"
	"lightcone/sim"
)

// Entry is a known failure.
type Entry struct {
	Failure string       `json:"failure"`         // its identity
	Test    string       `json:"test,omitempty"`  // the only Go test in which it is known; may be empty
	Needs   search.Class `json:"needs,omitempty"` // may be empty
	// With and Without are as in search.Distinction, with a line for each fact.
	With    string       `json:"with,omitempty"`
	Without string       `json:"without,omitempty"`
	Rate    search.Count `json:"rate,omitzero"` // how often it occurred when the entry was written; may be zero
	Reason  string       `json:"reason"`
	Line    int          `json:"line"`

	unmasked string // each line "failure" that masking has changed into Failure, or ""
	example  string // a real message, which is only shown; may be empty
	rateLine int
}

// Distinction returns the facts that tell the entry from others with its identity.
func (e *Entry) Distinction() search.Distinction {
	isNewline := func(r rune) bool { return r == '\n' }
	return search.Distinction{With: strings.FieldsFunc(e.With, isNewline), Without: strings.FieldsFunc(e.Without, isNewline)}
}

// names reports whether the entry has a symptom's identity. An entry without a rate may date from before symptoms had causes,
// and then covers all causes, as it did.
func (e *Entry) names(s search.Symptom) bool {
	if s.NamesProperty && e.unmasked != "" { // the entry of "invariant 1" must not hide "invariant 2"
		return slices.Contains(strings.Split(e.unmasked, "\n"), s.Text)
	}
	return e.Failure == s.Identity() || e.Rate.Runs == 0 && e.Failure == search.Identity(s.Text)
}

// IsOutgrown reports whether a failure has become much more frequent than its entry says. A rare flake then no longer explains
// it, and the entry would hide a regression.
func (e *Entry) IsOutgrown(now search.Count) bool { return now.FarExceeds(e.Rate) }

// List is a list of known failures. It does not change once it has been read. A nil List is empty.
type List struct {
	File    string
	Entries []*Entry
}

// For returns the entries that apply to a Go test. For the hunt of a scenario, test is "".
func (l *List) For(test string) *List {
	if l == nil {
		return nil
	}
	isForeign := func(e *Entry) bool { return e.Test != "" && e.Test != test }
	return &List{l.File, slices.DeleteFunc(slices.Clone(l.Entries), isForeign)}
}

// Has reports whether any entry has a symptom's identity.
func (l *List) Has(s search.Symptom) bool {
	return l != nil && slices.ContainsFunc(l.Entries, func(e *Entry) bool { return e.names(s) })
}

// Match returns the entry that covers a failure, or nil. An entry that needs a fault covers only a run that passes without
// such faults, which takes a few reruns to tell. A run that is undecided, unfinished or nondeterministic has no result that an
// entry could cover.
func (l *List) Match(ctx context.Context, s *search.Search, f search.Failure) (*Entry, error) {
	if l == nil || !CanCover(f.Symptom) {
		return nil, nil
	}
	var general *Entry
	var specific []*Entry
	for _, e := range l.Entries {
		switch {
		case !e.names(f.Symptom):
		case e.Needs != "" && e.Needs != search.NoFault:
			specific = append(specific, e)
		case e.Distinction().Fits(f.Facts):
			general = e
		}
	}
	var removed []search.Class // as in search.Bugs, what the earlier entries need stays removed
	for _, e := range specific {
		removed = append(removed, e.Needs)
		fails, err := s.FailsWithout(ctx, f, removed...)
		if err != nil {
			return nil, err
		}
		if fails {
			continue
		}
		// The failure needs this class. Entries for later classes would pass with it removed, and must not claim the run.
		fits := func(other *Entry) bool { return other.Needs == e.Needs && other.Distinction().Fits(f.Facts) }
		if i := slices.IndexFunc(specific, fits); i >= 0 {
			return specific[i], nil
		}
		break
	}
	return general, nil
}

// CanCover reports whether a list can cover a symptom at all.
func CanCover(s search.Symptom) bool { return s.IsDecided() && s.Verdict != sim.Nondeterminism }

func (e *Entry) String() string {
	text := e.Failure
	if e.Needs != "" {
		text += ", which needs " + string(e.Needs)
	}
	d := e.Distinction()
	for _, fact := range d.With {
		text += "; with " + fact
	}
	for _, fact := range d.Without {
		text += "; without " + fact
	}
	return text
}
