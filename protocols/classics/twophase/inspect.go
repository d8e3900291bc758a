package twophase

import "lightcone/sim"

// Inspect shows the coordinator and the votes, and says why the site decided or is blocked.
func (p *Process) Inspect() sim.State { return p.history.Explain(p.State) }
