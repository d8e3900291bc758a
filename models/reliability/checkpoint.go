package reliability

import (
	"errors"
	"fmt"
	"math"
)

// Checkpoint models a long job that saves its state periodically and restarts from the last checkpoint after a failure.
// Failures occur at a constant rate, even during checkpoints and restarts. All fields use the same unit of time.
type Checkpoint struct {
	Cost    float64 // time to write a checkpoint
	Restart float64 // time from a failure until work resumes
	MTTF    float64
}

// Validate reports all invalid fields.
func (c Checkpoint) Validate() error {
	errs := []error{positive("Checkpoint", "Cost", c.Cost), positive("Checkpoint", "MTTF", c.MTTF)}
	if c.Restart != 0 && !isTime(c.Restart) {
		errs = append(errs, fmt.Errorf("reliability: Checkpoint.Restart is %v, want at least 0", c.Restart))
	}
	return errors.Join(errs...)
}

// Young returns the checkpoint interval by Young's rule (1974): sqrt(2 * Cost * MTTF).
func (c Checkpoint) Young() float64 { return math.Sqrt(float64(2 * c.Cost * c.MTTF)) }

// Daly returns the checkpoint interval by Daly's more accurate approximation (2006, equation 37).
func (c Checkpoint) Daly() float64 {
	x := c.Cost / (2 * c.MTTF)
	if x >= 1 {
		return c.MTTF
	}
	return float64(c.Young()*(1+math.Sqrt(x)/3+x/9)) - c.Cost
}

// Optimum returns the checkpoint interval that minimizes the mean completion time: MTTF (1 + W(-exp(-cost/MTTF - 1))),
// where W is Lambert's function. To avoid cancellation, it is computed as MTTF y, where -log(1 - y) - y = cost/MTTF.
func (c Checkpoint) Optimum() float64 {
	r := c.Cost / c.MTTF
	y := math.Sqrt(float64(2 * r))
	if y > .5 {
		y = -expm1(-r - 1)
	}
	for i := 0; i < 100 && y > 0 && y < 1; i++ { // y rounds to 1 if Cost is many times MTTF
		step := (excessLog(y) - r) * (1 - y) / y
		y -= step
		if math.Abs(step) <= 1e-16*y {
			break
		}
	}
	return float64(c.MTTF * y)
}

// excessLog returns -log(1 - y) - y.
func excessLog(y float64) float64 {
	if y > .1 {
		return -log1p(-y) - y
	}
	sum, power := 0., y // y^2/2 + y^3/3 + ...
	for k := 2.; ; k++ {
		power = float64(power * y)
		if next := sum + power/k; next == sum {
			return sum
		} else {
			sum = next
		}
	}
}

// Slowdown returns the ratio of mean completion time to work for the given checkpoint interval: MTTF exp(restart/MTTF)
// (exp((interval + cost)/MTTF) - 1)/interval.
func (c Checkpoint) Slowdown(interval float64) float64 { return c.piece(interval) / interval }

// piece returns the mean time to do a piece of work and save it.
func (c Checkpoint) piece(work float64) float64 {
	return float64(c.MTTF * exp(c.Restart/c.MTTF) * expm1((work+c.Cost)/c.MTTF))
}

// Completion returns the mean time to finish the given work, with a checkpoint after every interval and after the
// remainder.
func (c Checkpoint) Completion(work, interval float64) float64 {
	whole := math.Floor(work/interval + 1e-9)
	total := float64(whole * c.piece(interval))
	if left := work - float64(whole*interval); left > 1e-9*interval {
		total += c.piece(left)
	}
	return total
}
