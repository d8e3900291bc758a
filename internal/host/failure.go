package host

import (
	"lightcone/sim"
)

// Failure says how real code has ended a run. Whoever detects a failure fills in what it knows, and the layers above add
// the rest.
type Failure struct {
	Verdict sim.Verdict
	Kind    Kind   // empty if a check failed, since the verdict then says enough
	Symptom string // equal for runs that fail in the same way
	Detail  string
	Site    string // tells apart panics and exits with one symptom, such as "in wal.Open"; may be empty

	// These are as in search.Symptom, whose Text is the signature.
	Cause string
	Stem  string

	Node      sim.NodeID
	NodeName  string // empty if no node is at fault
	At        sim.Time
	Goroutine uint64   // the ID of the goroutine at fault, or 0
	Stack     string   // of that goroutine, as indented lines that each start with a newline; may be empty
	Log       []string // the node's last lines

	Fatal   bool // other seeds would only repeat the failure, or it is too slow to minimize
	Logged  bool // a function such as log.Fatal has ended the process, so its last line says why
	Blocked bool // the goroutine at fault waits for others
}

// Kind classifies a [Failure].
type Kind string

// The kinds of failure for which the code under test is to blame.
const (
	Panic           Kind = "panic" // or a fatal error of the runtime
	Exit            Kind = "exit"
	Killed          Kind = "signal"
	DataRace        Kind = "data race"
	Deadlock        Kind = "deadlock"
	PartialDeadlock Kind = "partial deadlock"
	TimedOut        Kind = "timeout" // in virtual time
	Leaked          Kind = "leak"
)

// The kinds of failure that leave a run without a result.
const (
	Unsupported Kind = "unsupported"
	Invalid     Kind = "invalid test"
	Spinning    Kind = "spin loop"
	OverLimit   Kind = "limit"
	Lost        Kind = "lost process" // a real process did not start, or was ended from outside
)

// Failure returns a failure of this kind. This is the one place that gives each kind its verdict.
func (k Kind) Failure(symptom, detail string) *Failure {
	f := &Failure{Verdict: sim.Violation, Kind: k, Symptom: symptom, Detail: detail, Node: sim.Nobody}
	switch k {
	case Deadlock, PartialDeadlock, TimedOut, Leaked:
		f.Verdict = sim.Liveness
		f.Blocked = true
	case Unsupported, Invalid, Lost:
		f.Verdict = sim.Undecided
		f.Fatal = true
	case Spinning, OverLimit:
		f.Verdict = sim.LimitReached
		f.Fatal = true
	}
	return f
}

// On sets the node and the goroutine at fault, and returns f.
func (f *Failure) On(node sim.NodeID, goroutine uint64) *Failure {
	f.Node = node
	f.Goroutine = goroutine
	return f
}

// DependsOnMachine reports whether the real machine had a part in ending the run. Another run of the same seed may then get
// further, which is not nondeterminism. f may be nil.
func (f *Failure) DependsOnMachine() bool {
	return f != nil && (f.Kind == Spinning || f.Kind == OverLimit || f.Kind == Lost)
}

// Label returns the verdict as a report names it. The symptom of a panic or an exit already names its kind.
func (f *Failure) Label() string {
	if f.Kind == "" || f.Kind == Panic || f.Kind == Exit {
		return f.Verdict.String()
	}
	return string(f.Kind)
}

// Signature returns the symptom with its site. Released files know a failure by its signature.
func (f *Failure) Signature() string {
	if f.Site == "" {
		return f.Symptom
	}
	return f.Symptom + ", " + f.Site
}

// Error describes the failure in a line, or in a few if its detail has them.
func (f *Failure) Error() string {
	text := f.Symptom
	if f.NodeName != "" {
		text += " on " + f.NodeName
	}
	if f.Detail != "" {
		text += ": " + f.Detail
	}
	return text
}

var numbers = LazyRegexp(`0x[0-9a-f]+|\d+`)

// MaskNumbers replaces each number and address in a text by N.
func MaskNumbers(text string) string { return numbers().ReplaceAllString(text, "N") }
