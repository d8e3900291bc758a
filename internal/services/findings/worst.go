package findings

import (
	"slices"

	"lightcone/internal/services/model"
)

// worst divides the run into fifty periods and returns the one with the highest failure rate, counting a degraded response
// as half a failure. Periods within five percentage points of that rate are tied, and the tie goes to the period with the
// most requests in the system.
func (c *analysis) worst() *period {
	parts := divide(c.moments[min(over(c.moments, c.total.From), len(c.moments)-1):], 50)
	harm := func(i int) float64 {
		ended := &parts[i].Users.Ended
		return per(2*errorsOf(ended)+ended[services.Degraded], 2*ended.All())
	}
	_, most := greatest(len(parts), harm)
	i, _ := greatest(len(parts), func(i int) float64 {
		if harm(i) < most-0.05 {
			return 0
		}
		p, crowd := &parts[i], 1.0
		for s := range c.order {
			crowd += pile(p, s) + level(p.Services[s].Busy, p)
		}
		if slices.ContainsFunc(c.faults, func(m services.Mark) bool { return p.From < m.Time && m.Time < p.To }) {
			return crowd * 0.9 // a fault starts or ends in this part, so its averages mix two states
		}
		return crowd
	})
	return &parts[i]
}
