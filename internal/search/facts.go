package search

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// Fact is something that is true of a run, in words that other runs can share.
type Fact struct {
	Kind FactKind
	Text string
}

func (f Fact) String() string { return string(f.Kind) + ": " + f.Text }

// parseFact is the inverse of Fact.String.
func parseFact(text string) Fact {
	kind, rest, _ := strings.Cut(text, ": ")
	return Fact{FactKind(kind), rest}
}

// FactKind says where a fact comes from.
type FactKind string

// The kinds of facts.
const (
	Setting FactKind = "setting"
	Fault   FactKind = "fault"
	Effect  FactKind = "effect" // what a fault destroyed, or a failpoint that hit
	Logged  FactKind = "log"
	// A Milestone shows that a run has tested something: a class of faults, a successful read, a Sometimes property.
	Milestone FactKind = "reached"
)

// Facts is the set of facts about a run. It maps a masked log line or effect to its first real text, and any other fact to "".
type Facts map[Fact]string

// Has reports whether a fact is true of the run.
func (f Facts) Has(fact Fact) bool {
	_, has := f[fact]
	return has
}

// These limits bound the memory for a program that logs random words.
const (
	longestFact = 160
	maxFacts    = 2000
)

// Add adds a fact. It masks the numbers of faults, effects and log lines.
func (f Facts) Add(kind FactKind, text string) {
	fact := Fact{kind, text}
	if kind != Setting && kind != Milestone {
		fact.Text = factText(text)
	}
	if fact.Text == "" || f.Has(fact) || kind == Logged && len(f) >= maxFacts {
		return
	}
	f[fact] = ""
	if (kind == Logged || kind == Effect) && fact.Text != text {
		f[fact] = spell.Line(text, longestFact)
	}
}

// factText returns the stable and short form of a text. It is its own identity, so a list of known failures reads it back unchanged.
func factText(text string) string {
	identity := Identity(text)
	line := spell.Line(identity, longestFact)
	if line == identity {
		return line
	}
	// Line turns unprintable characters into spaces, and a word that it cuts may look like an ID.
	return Identity(line)
}

// AddFaults adds the faults that were injected, and their classes.
func (f Facts) AddFaults(faults sim.Schedule) {
	for _, outage := range Outages(faults) {
		if class := classOf(outage[0].Action); class != "" {
			name, _ := sim.Classify(outage[0].Action)
			f.Add(Fault, name)
			f.AddClass(class)
		}
	}
}

// AddClass records that the run had a fault of some class.
func (f Facts) AddClass(c Class) { f.Add(Milestone, string(c)) }

// HasClass reports whether the run had a fault of some class.
func (f Facts) HasClass(c Class) bool { return f.Has(Fact{Milestone, string(c)}) }

// AddLog adds the message of each line of a log. The lines may start with times.
func (f Facts) AddLog(log []byte) {
	for line := range bytes.Lines(log) {
		f.Add(Logged, LogMessage(line))
	}
}

// LogMessage returns a log line without the time at its start. Of a structured line, in JSON or logfmt, it returns the
// message and the error, since the other fields mostly differ from line to line.
func LogMessage(line []byte) string {
	const longest = 4 * longestFact // masking shortens a text
	message := field(line, `"msg":"`, `"message":"`, ` msg="`)
	if message == nil {
		message = withoutTime(line)
	} else if problem := field(line, `"error":"`, `"err":"`, `"panic":"`, ` err="`, ` error="`); problem != nil {
		message = slices.Concat(message, []byte(": "), problem)
	}
	return strings.TrimSpace(string(message[:min(len(message), longest)]))
}

// field returns the quoted text that follows the first of the openings that the line has, or nil.
func field(line []byte, openings ...string) []byte {
	for _, opening := range openings {
		_, rest, found := bytes.Cut(line, []byte(opening))
		for i := 0; found && i < len(rest); i++ {
			switch rest[i] {
			case '\\':
				i++
			case '"':
				return rest[:i]
			}
		}
	}
	return nil
}

// withoutTime removes the words at the start of a line that begin with a digit, such as a date or "[42]".
func withoutTime(line []byte) []byte {
	for {
		line = bytes.TrimSpace(line)
		word, rest, _ := bytes.Cut(line, []byte(" "))
		word = bytes.TrimPrefix(word, []byte("["))
		if len(word) == 0 || !isDigit(word[0]) {
			return line
		}
		line = rest
	}
}

// FactObserver is a sim.Observer that adds the facts of a protocol's run: what crashes have destroyed, and the notes of its
// processes, which stand for a log.
type FactObserver Facts

// Wants implements sim.Chooser.
func (FactObserver) Wants(k sim.Kind) bool { return k == sim.WriteLost || k == sim.Note }

// Observe implements sim.Observer.
func (f FactObserver) Observe(e *sim.Event) {
	switch e.Kind {
	case sim.WriteLost:
		Facts(f).Add(Effect, fmt.Sprintf("a write of %s is %v", e.Text, e.Fate))
	case sim.Note:
		if text, ok := e.Value.(string); ok { // other values are records for checkers, and far more frequent
			Facts(f).Add(Logged, text)
		}
	}
}
