package reliability

import (
	"errors"
	"fmt"
	"math"
)

// RelativeStop stops a simulation as soon as its confidence interval is narrow enough, by the sequential rule of Chow
// and Robbins (Annals of Mathematical Statistics 36, 1965). The rule tends to stop when the variance is underestimated,
// which lowers coverage, so it also requires a minimum number of cycles. With that minimum and exponential times,
// coverage at level 0.95 is 0.94 to 0.96.
type RelativeStop struct {
	Width float64 // relative half-width, such as 0.1

	// MinCycles is the minimum number of cycles. 0 means the number needed for exponential up times and outages of
	// constant length, but at least 50.
	MinCycles int
}

// Validate reports all invalid fields.
func (s RelativeStop) Validate() error {
	var errs []error
	if !(s.Width > 0 && s.Width < 1) {
		errs = append(errs, fmt.Errorf("reliability: RelativeStop.Width is %v, want between 0 and 1", s.Width))
	}
	if s.MinCycles < 0 {
		errs = append(errs, fmt.Errorf("reliability: RelativeStop.MinCycles is %d, want at least 1, or 0 for the default", s.MinCycles))
	}
	return errors.Join(errs...)
}

// Done reports whether to stop. It may be called after every cycle, but calling it every hundred cycles is cheaper.
func (s RelativeStop) Done(e Estimate) bool {
	least := s.MinCycles
	if least == 0 {
		least = max(50, cyclesNeeded(s.Width, e.Level, 1, 0))
	}
	return e.N >= least && e.RelativeHalfWidth() <= s.Width
}

// cyclesNeeded returns the number of outage cycles needed to estimate a small unavailability to a relative error of
// ±width: (z/width)^2 (cvUp^2 + cvDown^2). cvUp and cvDown are the coefficients of variation of the up and down times.
// The number does not depend on the unavailability: rare outages need more simulated time, but not more outages.
func cyclesNeeded(width, level, cvUp, cvDown float64) int {
	checkLevel("CyclesNeeded", level)
	z := normalQuantile(level) / width
	return int(math.Ceil(float64(float64(z*z) * (float64(cvUp*cvUp) + float64(cvDown*cvDown)))))
}
