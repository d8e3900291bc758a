package known

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"strings"
	"sync"
	"unicode/utf8"

	"lightcone/internal/atomicfile"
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
	if !utf8.ValidString(text) || strings.ContainsRune(text, 0) {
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
	const most = 50 // the file is probably no list at all
	if len(p.errs) < most {
		p.errs = append(p.errs, fmt.Errorf("%s:%d: %s", p.list.File, line, fmt.Sprintf(format, args...)))
	}
}

func (p *parser) parseLine(number int, line string) {
	key, value, _ := strings.Cut(line, ":")
	key = strings.ToLower(strings.TrimSpace(key))
	value = strings.TrimSpace(value)
	switch {
	case key == "failure":
		p.endEntry()
		p.entry = &Entry{Failure: search.Identity(value), Line: number}
		p.keys = nil
	case key != "test" && key != "needs" && key != "reason":
		p.problem(number, `got %.40q, want a line that starts with "failure:", "test:", "needs:", "reason:" or "#"`, line)
	case p.entry == nil || slices.Contains(p.keys, key):
		p.problem(number, `this %q belongs to no entry; start each entry with "failure:"`, key)
	case key == "test":
		p.entry.Test = value
	case key == "reason":
		p.entry.Reason = value
	default:
		p.entry.Needs = search.Class(value)
		if valid := append(search.Classes(), search.NoFault); !slices.Contains(valid, p.entry.Needs) {
			p.problem(number, "needs is %.40q, want one of %q", value, valid)
		}
	}
	p.keys = append(p.keys, key)
}

func (p *parser) endEntry() {
	e := p.entry
	if e == nil {
		return
	}
	if e.Failure == "" {
		p.problem(e.Line, "the failure is empty, want the first line of a group of failures")
	}
	if e.Reason == "" {
		p.problem(e.Line, `the failure has no reason; add a line such as "reason: see issue 12"`)
	}
	p.list.Entries = append(p.list.Entries, e)
}

const heading = "# Failures that lightcone counts, but does not report as new. Give each a reason, and delete it once it is fixed.\n"

// appending keeps parallel tests from losing each other's entries.
var appending sync.Mutex

// CanAppend returns the error that [Append] would give for a file's present state, so that no hunt is wasted.
func CanAppend(file string) error {
	_, _, err := readOrStart(file)
	return err
}

func readOrStart(file string) (string, *List, error) {
	text, err := readText(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", nil, err
	}
	l, err := Parse(file, text)
	return cmp.Or(text, heading), l, err
}

// Append adds to a file the bugs that it does not list yet, and returns their number. It creates the file if there is none,
// and keeps all of its text otherwise. test is the Go test that has the bugs, or "".
func Append(file, test string, bugs []*search.Bug) (added int, err error) {
	appending.Lock()
	defer appending.Unlock()
	text, l, err := readOrStart(file)
	if err != nil {
		return 0, err
	}
	bugs = slices.Clone(bugs)
	sort.SliceStable(bugs, func(i, k int) bool { return bugs[i].Rank < bugs[k].Rank }) // Match depends on this order
	more := ""
	for _, b := range bugs {
		covers := func(e *Entry) bool { return e.Failure == b.Identity && (e.Needs == "" || e.Needs == b.Needs) }
		if !slices.ContainsFunc(l.For(test).Entries, covers) {
			more += paragraph(test, b)
			added++
		}
	}
	if !strings.HasSuffix(text, "\n") {
		more = "\n" + more
	}
	if strings.Contains(text, "\r\n") {
		more = strings.ReplaceAll(more, "\n", "\r\n")
	}
	return added, replace(file, text+more)
}

func paragraph(test string, b *search.Bug) string {
	text := "\nfailure: " + b.Identity + "\n"
	if test != "" {
		text += "test: " + test + "\n"
	}
	untried := slices.ContainsFunc(b.Failures, func(f search.Failure) bool { return f.Facts == nil })
	if b.Needs != "" && !untried { // the entry must cover every run of the group
		text += "needs: " + string(b.Needs) + "\n"
	}
	return text + fmt.Sprintf("reason: not yet investigated; first seen at seed %d\n", b.Failures[0].Seed)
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
