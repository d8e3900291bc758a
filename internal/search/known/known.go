// Package known reads, matches and writes lists of known failures. A list is a text file with a paragraph for each failure:
//
//	failure: violation of linearizable
//	needs: a crash
//	reason: save does not sync, see issue 12
//
// The format needs no library, so that the tests that use it need none either.
package known

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/prose"
	"lightcone/internal/search"
)

// Entry is a known failure.
type Entry struct {
	Failure string       `json:"failure"`         // its identity
	Test    string       `json:"test,omitempty"`  // the only Go test in which it is known; may be empty
	Needs   search.Class `json:"needs,omitempty"` // may be empty
	Reason  string       `json:"reason"`
	Line    int          `json:"line"`
}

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

// Has reports whether any entry has an identity.
func (l *List) Has(identity string) bool {
	return l != nil && slices.ContainsFunc(l.Entries, func(e *Entry) bool { return e.Failure == identity })
}

// Match returns the entry that covers a failure, or nil. An entry that needs a fault covers only a run that passes without
// such faults, which takes a few reruns to tell. Any other entry covers every failure with its identity.
func (l *List) Match(ctx context.Context, s *search.Search, f search.Failure) (*Entry, error) {
	if l == nil {
		return nil, nil
	}
	var general *Entry
	var specific []*Entry
	for _, e := range l.Entries {
		switch {
		case e.Failure != f.Identity:
		case e.Needs == "" || e.Needs == search.NoFault:
			general = e
		default:
			specific = append(specific, e)
		}
	}
	var removed []search.Class // as in search.Bugs, what the earlier entries need stays removed
	for _, e := range specific {
		removed = append(removed, e.Needs)
		fails, err := s.FailsWithout(ctx, f, removed...)
		if err != nil {
			return nil, err
		}
		if !fails {
			return e, nil
		}
	}
	return general, nil
}

// Report lists the entries with the numbers of runs that they have matched, and then those that matched nothing.
func (l *List) Report(runs map[*Entry]int) string {
	if l == nil {
		return ""
	}
	var matched, unused strings.Builder
	for _, e := range l.Entries {
		if n := runs[e]; n > 0 {
			fmt.Fprintf(&matched, "known, in %s: %v (%s)\n", prose.Count(n, "run"), e, e.Reason)
		} else {
			fmt.Fprintf(&unused, "%s:%d: matched nothing: %v\n", l.File, e.Line, e)
		}
	}
	return matched.String() + unused.String()
}

func (e *Entry) String() string {
	if e.Needs == "" {
		return e.Failure
	}
	return fmt.Sprintf("%s, which needs %s", e.Failure, e.Needs)
}
