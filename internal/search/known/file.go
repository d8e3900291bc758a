package known

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"lightcone/internal/search"
)

// MaxSize is the size of the largest list, in bytes.
const MaxSize = 1 << 20

// Read reads a list. The error names every problem.
func Read(file string) (*List, error) {
	text, err := readText(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s: no such list of known failures; write one with --write-known, or -sim.write-known under go test", file)
	}
	if err != nil {
		return nil, err
	}
	return Parse(file, text)
}

func readText(file string) (string, error) {
	f, err := os.Open(file)
	if err != nil {
		return "", err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, MaxSize+1))
	if len(data) > MaxSize {
		return "", fmt.Errorf("%s: the list of known failures is too large, want at most %d bytes", file, MaxSize)
	}
	return string(data), err
}

// Parse parses the text of a list.
func Parse(file, text string) (*List, error) {
	// Older lists may have a NUL from a message. In UTF-16, one is among the first two bytes.
	if !utf8.ValidString(text) || strings.ContainsRune(text[:min(len(text), 2)], 0) {
		return nil, fmt.Errorf("%s: the file is not UTF-8 text; save it as UTF-8", file)
	}
	p := &parser{list: &List{File: file}}
	text = strings.NewReplacer("\ufeff", "", "\r\n", "\n", "\r", "\n").Replace(text)
	for i, line := range strings.Split(text, "\n") {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			p.parseLine(i+1, line)
		}
	}
	p.endEntry()
	if err := errors.Join(p.errs...); err != nil {
		return nil, err
	}
	return p.list, nil
}

type parser struct {
	list  *List
	entry *Entry   // nil before the first
	keys  []string // that the entry has
	errs  []error
}

func (p *parser) problem(line int, format string, args ...any) {
	const limit = 50 // the file is probably no list at all
	if len(p.errs) < limit {
		p.errs = append(p.errs, fmt.Errorf("%s:%d: %s", p.list.File, line, fmt.Sprintf(format, args...)))
	}
}

// entryKeys lists the keys that may follow "failure".
var entryKeys = []string{"test", "needs", "with", "without", "rate", "reason", "example"}

func (p *parser) parseLine(number int, line string) {
	key, value, _ := strings.Cut(line, ":")
	key = strings.ToLower(strings.TrimSpace(key))
	value = strings.TrimSpace(value)
	switch {
	case key == "failure":
		p.endEntry()
		p.entry = &Entry{Failure: search.Identity(value), Line: number}
		if masked := search.Mask(value); masked != value && masked == p.entry.Failure {
			p.entry.unmasked = value
		}
		p.keys = nil
	case !slices.Contains(entryKeys, key):
		p.problem(number, `got %.40q, want a line that starts with "failure:", "%s:" or "#"`, line, strings.Join(entryKeys, `:", "`))
	case p.entry != nil && key == "with":
		p.entry.With = p.addFact(number, p.entry.With, value)
	case p.entry != nil && key == "without":
		p.entry.Without = p.addFact(number, p.entry.Without, value)
	case p.entry == nil || slices.Contains(p.keys, key):
		p.problem(number, `this %q belongs to no entry; start each entry with "failure:"`, key)
	case key == "test":
		p.entry.Test = value
	case key == "reason":
		p.entry.Reason = value
	case key == "example":
		p.entry.example = value
	case key == "rate":
		p.parseRate(number, value)
	default:
		p.entry.Needs = search.Class(value)
		if valid := append(search.Classes(), search.NoFault); !slices.Contains(valid, p.entry.Needs) {
			p.problem(number, "needs is %.40q, want one of %q", value, valid)
		}
	}
	p.keys = append(p.keys, key)
}

// addFact adds a fact to the lines of Entry.With or Entry.Without.
func (p *parser) addFact(line int, facts, value string) string {
	kind, text, _ := strings.Cut(value, ":")
	fact := search.Fact{Kind: search.FactKind(strings.ToLower(kind)), Text: search.Identity(text)}
	if fact.Kind != search.Effect && fact.Kind != search.Logged || fact.Text == "" {
		p.problem(line, `got %.40q, want "effect:" or "log:" and a text, as in the evidence of a group of failures`, value)
	}
	return strings.TrimSpace(facts + "\n" + fact.String())
}

func (p *parser) parseRate(line int, value string) {
	const maxRuns = 1_000_000_000 // so that products of counts do not overflow
	failedText, runsText, _ := strings.Cut(strings.Join(strings.Fields(strings.ToLower(value)), " "), " of ")
	failed, failedErr := strconv.Atoi(failedText)
	runs, runsErr := strconv.Atoi(runsText)
	if failedErr != nil || runsErr != nil || failed < 1 || runs < failed || runs > maxRuns {
		p.problem(line, `rate is %.40q, want the failing runs and all runs, as in "rate: 12 of 200"`, value)
	}
	p.entry.Rate = search.Count{Failed: failed, Runs: runs}
	p.entry.rateLine = line
}

// joinUnmasked combines the field unmasked of two entries. An entry that was written masked covers every number.
func joinUnmasked(a, b string) string {
	if a == "" || b == "" {
		return ""
	}
	return a + "\n" + b
}

func (p *parser) endEntry() {
	e := p.entry
	if e == nil {
		return
	}
	if e.Failure == "" {
		p.problem(e.Line, "the failure is empty, want a symptom, as --write-known writes it")
	}
	if e.Reason == "" {
		p.problem(e.Line, `the failure has no reason; add a line such as "reason: see issue 12"`)
	}
	// An older version masked less, and so may have written several entries for what is now one failure.
	for _, earlier := range p.list.Entries {
		if earlier.Failure == e.Failure && earlier.String() == e.String() && earlier.Test == e.Test && earlier.Rate.Runs == e.Rate.Runs {
			earlier.Rate.Failed = min(earlier.Rate.Failed+e.Rate.Failed, e.Rate.Runs)
			earlier.unmasked = joinUnmasked(earlier.unmasked, e.unmasked)
			return
		}
	}
	p.list.Entries = append(p.list.Entries, e)
}
