package notes

import (
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/text/prose"
	"lightcone/sim"
	"lightcone/sim/brief"
)

// conflict is a note of a store whose read has found concurrent versions of a key.
type conflict interface {
	Values() (key string, values []string)
}

// Siblings is a Source for reads that found concurrent versions. A client gets only one of them, so the others seem lost.
type Siblings struct{ first []caveats.Note }

// Wants selects notes.
func (*Siblings) Wants(k sim.Kind) bool { return k == sim.Note }

// Observe describes the first such read.
func (s *Siblings) Observe(e *sim.Event) {
	const maxNamed = 4
	found, ok := e.Value.(conflict)
	if !ok || s.first != nil {
		return
	}
	key, values := found.Values()
	s.first = []caveats.Note{caveats.New(caveats.Ordinary, "a read found concurrent versions, and returned only one").
		Detail(": at %v, %s had the siblings %s", brief.Time(e.Time), key, prose.Few(values, maxNamed))}
}

// Caveats returns a caveat if any read found siblings.
func (s *Siblings) Caveats(Run) []caveats.Note { return s.first }
