//go:build !js

package explore

import (
	"lightcone/internal/search/harness/captured"
	"lightcone/sim"
)

// hintFor returns a line for a failed property that keeps state outside the search, or "".
func hintFor(p sim.Property) string { return captured.Warning(p.Name, p.Check) }
