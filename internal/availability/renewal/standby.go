package renewal

import (
	"lightcone/models/dist"
	"lightcone/models/reliability"
	"lightcone/sim"
)

// sampleStandby returns the lifetime of a standby group. It follows the units one by one, and shares nothing with the exact
// solution that it is compared with.
func sampleStandby(g *reliability.StandbyGroup, r *sim.Rand) (hours float64) {
	for i, unit := range g.Units {
		// A unit fails when it has been active for this long. An hour of waiting counts as Dormant hours.
		endurance := dist.Exponential{Mean: unit.MTTF}.Sample(r)
		left := endurance - float64(g.Dormant*hours)
		if left <= 0 {
			continue
		}
		if i > 0 && !r.Bool(g.Switch) {
			break
		}
		hours += left
	}
	return hours
}
