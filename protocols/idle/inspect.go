package idle

import (
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows that the process has no state.
func (Process) Inspect() sim.State { return sim.State{Fields: brief.Fields("state", brief.None)} }
