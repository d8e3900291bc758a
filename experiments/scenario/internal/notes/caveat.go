// Package notes words the caveats and the advice that come with a run's verdicts. Each note is a sentence without a
// final period.
package notes

import (
	"fmt"

	"lightcone/models/fault"
	"lightcone/sim"
)

// Caveat is a warning that qualifies a run's verdicts.
type Caveat struct {
	Kind string // the generic wording, by which a sweep counts the caveat across runs
	Text string // the wording for one run, which may add numbers
}

// Plain returns a caveat whose wording is the same in every run.
func Plain(text string) Caveat { return Caveat{Kind: text, Text: text} }

// detailed returns a caveat whose text is its kind, followed by the details of one run.
func detailed(kind, format string, args ...any) Caveat {
	return Caveat{Kind: kind, Text: kind + ": " + fmt.Sprintf(format, args...)}
}

// Run is a finished run.
type Run struct {
	End    sim.View
	Faults fault.Plan // as they were injected, with roles replaced by nodes
}

// Source watches one run, and returns its caveats at the end. A Source that is also a sim.Observer must receive the
// run's events.
type Source interface{ Caveats(Run) []Caveat }
