package notes

import (
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/text/prose"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// DuplicateWrites is a Source for clients without tokens, whose duplicated requests a store executes again.
type DuplicateWrites struct{ count int }

// Wants selects deliveries.
func (*DuplicateWrites) Wants(k sim.Kind) bool { return k == sim.Deliver }

// Observe counts a duplicate of a write request.
func (d *DuplicateWrites) Observe(e *sim.Event) {
	if m, ok := e.Value.(kv.Request); ok && e.Copy > 0 && m.Op.Kind.Writes() {
		d.count++
	}
}

// Caveats returns a caveat if any duplicate arrived.
func (d *DuplicateWrites) Caveats(Run) []caveats.Note {
	if d.count == 0 {
		return nil
	}
	const kind = "without clients.tokens, a duplicated write can take effect twice"
	return []caveats.Note{caveats.New(caveats.Explanation, kind).Detail(": %s arrived", prose.Count(d.count, "duplicate"))}
}
