// Package notes words the caveats and the advice that come with a run's verdicts. Each note is a sentence without a
// final period.
package notes

import (
	"lightcone/internal/analysis/caveats"
	"lightcone/models/fault"
	"lightcone/sim"
)

// Run is a finished run.
type Run struct {
	End    sim.View
	Faults fault.Plan // as they were injected, with roles replaced by nodes
}

// Source watches one run, and returns its caveats at the end. A Source that is also a sim.Observer must receive the
// run's events.
type Source interface{ Caveats(Run) []caveats.Note }
