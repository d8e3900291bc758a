package uptime

import (
	"fmt"

	"lightcone/experiments/result"
	"lightcone/internal/availability/rare"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// checkQuiet names a check for runs that skip the idle time between faults (availability.window): the service must have
// settled before each skipped stretch.
const checkQuiet = "the time left out is quiet"

// Quiet returns the verdict of checkQuiet.
func Quiet(m *rare.Map, r *measure.Report) result.Verdict {
	quiet := m.Quiet(r)
	v := result.VerdictOf(checkQuiet, quiet.Err())
	if v.Verdict == sim.Pass {
		v.Detail = fmt.Sprintf("%d simulated windows, of which %d ended before the service had settled", quiet.Windows, quiet.Disturbed)
	}
	return v
}
