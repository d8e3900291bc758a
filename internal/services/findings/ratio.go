package findings

import (
	"time"

	"lightcone/internal/services/model"
)

type (
	period = services.Period
	counts = services.Counts
)

// per returns part/whole, or 0 if whole is 0.
func per[N int | float64 | time.Duration](part, whole N) float64 {
	if whole == 0 {
		return 0
	}
	return float64(part) / float64(whole)
}
