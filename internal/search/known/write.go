package known

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"strings"
	"sync"

	"lightcone/internal/files/atomicfile"
	"lightcone/internal/search"
	"lightcone/internal/text/prose"
)

const heading = "# Failures that lightcone counts, but does not report as new. Give each a reason, and delete it once it is fixed.\n"

// appending keeps parallel tests from losing each other's entries.
var appending sync.Mutex

// Open reads the list in one file, and checks that [Append] could add to another, so that no hunt is wasted. Either name may
// be empty. If both name the same file, it need not exist yet.
func Open(read, write string) (l *List, err error) {
	var writeErr error
	if write != "" {
		_, l, writeErr = readOrStart(write)
	}
	switch read {
	case "":
		return nil, writeErr
	case write:
		return l, writeErr
	}
	l, err = Read(read)
	return l, errors.Join(err, writeErr)
}

// AddedText tells the user the result of [Append].
func AddedText(file string, changed int) string {
	return fmt.Sprintf("added %s to %s; give each a reason there", prose.Count(changed, "known failure"), file)
}

func readOrStart(file string) (string, *List, error) {
	text, err := readText(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", nil, err
	}
	l, err := Parse(file, text)
	return cmp.Or(text, heading), l, err
}

// Append adds to a file the bugs that it does not list yet, and raises the rates that their failures have outgrown. It returns
// the number of both. It creates the file if there is none, and keeps all other text otherwise. test is the Go test that has the
// bugs, or "", and runs is the number of runs among which they were found.
func Append(file, test string, bugs []*search.Bug, runs int) (changed int, err error) {
	return new(Matches).Append(file, test, bugs, runs)
}

// Append is like the function, for a hunt that has also used a list. An entry that was outgrown had first excused some runs,
// which its new rate must count too.
func (m *Matches) Append(file, test string, bugs []*search.Bug, runs int) (changed int, err error) {
	appending.Lock()
	defer appending.Unlock()
	text, l, err := readOrStart(file)
	if err != nil {
		return 0, err
	}
	more := ""
	for _, found := range entriesFor(test, bugs, runs) {
		listed := l.For(test).Entries
		i := slices.IndexFunc(listed, found.isCoveredBy)
		if i < 0 {
			more += found.paragraph()
			changed++
			continue
		}
		excused, wasOutgrown := m.beforeOutgrown(listed[i])
		found.Rate.Failed = min(found.Rate.Failed+excused, found.Rate.Runs)
		if wasOutgrown || listed[i].IsOutgrown(found.Rate) {
			text = replaceLine(text, listed[i].rateLine, found.rateText())
			changed++
		}
	}
	if !strings.HasSuffix(text, "\n") {
		more = "\n" + more
	}
	if strings.Contains(text, "\r\n") {
		more = strings.ReplaceAll(more, "\n", "\r\n")
	}
	if len(text)+len(more) > MaxSize {
		return 0, fmt.Errorf("%s: with %d more failures, the list would exceed %d bytes; delete entries, or use a list for each package",
			file, changed, MaxSize)
	}
	return changed, replace(file, text+more)
}

// newEntry is an entry that has yet to be written.
type newEntry struct {
	Entry
	failures []search.Failure
}

// entriesFor returns the entries that cover the runs of some bugs, in the order on which Match depends.
func entriesFor(test string, bugs []*search.Bug, runs int) (entries []*newEntry) {
	bugs = slices.Clone(bugs)
	sort.SliceStable(bugs, func(i, k int) bool { return bugs[i].Rank < bugs[k].Rank })
	// A search keeps the facts of only the first failures with an identity. They stand for the others, so that an entry does
	// not cover more because a faster machine has made more runs.
	all := map[string]int{}
	described := map[string]int{}
	for _, b := range bugs {
		all[b.Identity] += len(b.Failures)
		described[b.Identity] += len(withFacts(b.Failures))
	}
	for _, b := range bugs {
		if !CanCover(b.Failures[0].Symptom) {
			continue
		}
		e := &newEntry{Entry: Entry{Failure: b.Identity, Test: test}}
		e.Needs = b.Needs
		e.With = strings.Join(b.With, "\n")
		e.Without = strings.Join(b.Without, "\n")
		if i := slices.IndexFunc(entries, func(other *newEntry) bool { return other.String() == e.String() }); i >= 0 {
			e = entries[i]
		} else {
			entries = append(entries, e)
		}
		e.failures = append(e.failures, b.Failures...)
		e.Rate.Failed = len(e.failures)
		if own := len(withFacts(e.failures)); own > 0 {
			e.Rate.Failed = own * all[b.Identity] / described[b.Identity]
		}
		e.Rate.Runs = max(runs, e.Rate.Failed)
	}
	return entries
}

func withFacts(failures []search.Failure) []search.Failure {
	return slices.DeleteFunc(slices.Clone(failures), func(f search.Failure) bool { return f.Facts == nil })
}

func (e *newEntry) isCoveredBy(listed *Entry) bool {
	sameNeeds := listed.Needs == "" || listed.Needs == e.Needs
	lacks := func(f search.Failure) bool { return !listed.Distinction().Fits(f.Facts) }
	sameFacts := listed.With == e.With && listed.Without == e.Without || !slices.ContainsFunc(e.failures, lacks)
	isUnnamed := func(f search.Failure) bool { return f.NamesProperty && !listed.names(f.Symptom) }
	namesAll := listed.names(e.failures[0].Symptom) && !slices.ContainsFunc(e.failures, isUnnamed)
	return namesAll && sameNeeds && sameFacts
}

func (e *newEntry) rateText() string {
	return fmt.Sprintf("rate: %d of %d", e.Rate.Failed, e.Rate.Runs)
}

// failureText returns the identity. It keeps the numbers in a property's name, unless several such properties have failed.
func (e *newEntry) failureText() string {
	first := e.failures[0].Symptom
	isOther := func(f search.Failure) bool { return f.Text != first.Text }
	if first.NamesProperty && search.Mask(first.Text) == e.Failure && !slices.ContainsFunc(e.failures, isOther) {
		return first.Text
	}
	return e.Failure
}

func (e *newEntry) paragraph() string {
	lines := []string{"failure: " + e.failureText()}
	if example := exampleOf(e.failures[0].Symptom); example != "" {
		lines = append(lines, "example: "+example)
	}
	if e.Test != "" {
		lines = append(lines, "test: "+e.Test)
	}
	if e.Needs != "" {
		lines = append(lines, "needs: "+string(e.Needs))
	}
	for _, fact := range e.Distinction().With {
		lines = append(lines, "with: "+fact)
	}
	for _, fact := range e.Distinction().Without {
		lines = append(lines, "without: "+fact)
	}
	lines = append(lines, e.rateText(), fmt.Sprint("reason: not yet investigated; first seen at seed ", e.failures[0].Seed))
	return "\n" + strings.Join(lines, "\n") + "\n"
}

// replaceLine replaces a line of a text, counted from 1, and keeps the line's ending.
func replaceLine(text string, number int, line string) string {
	start := 0
	for range number - 1 {
		start += strings.IndexAny(text[start:], "\r\n")
		if strings.HasPrefix(text[start:], "\r\n") {
			start++
		}
		start++
	}
	length := strings.IndexAny(text[start:]+"\n", "\r\n")
	return text[:start] + line + text[start+length:]
}

// replace writes a file whole, or not at all.
func replace(file, text string) error {
	if target, err := filepath.EvalSymlinks(file); err == nil {
		file = target
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return atomicfile.Write(file, []byte(text), 0o644)
}
