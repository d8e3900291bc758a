package reliability

import (
	"errors"
	"fmt"
)

// An interruption stops a system for an exponential time, although enough components are up.
type interruption struct {
	name        string // of its states
	mean        float64
	afterOutage bool // it also follows the repair that makes enough components work again

	harmless, harmful func(down int) float64 // the rates of the failures that do not start it, and of those that do
}

// interrupted returns the Markov chain of a system with interruptions. In state j, j components are down. In state
// Parts+1+j, the system is also interrupted.
func (r Repairable) interrupted(x interruption) *Chain {
	spare, stopped := r.spare(), r.Parts+1
	c := NewChain(stopped + spare + 1)
	for j := range r.Parts + 1 {
		c.Name(j, fmt.Sprintf("%d down", j))
	}
	for j := range r.Parts {
		if j >= spare { // too many components are down now, or were earlier
			c.Rate(j, j+1, r.failing(j))
		} else {
			c.Rate(j, j+1, x.harmless(j))
			c.Rate(j, stopped+j+1, x.harmful(j))
		}
		back := j
		if j == spare && x.afterOutage {
			back = stopped + j
		}
		c.Rate(j+1, back, r.mending(j+1))
	}
	for j := range spare + 1 {
		c.Name(stopped+j, fmt.Sprintf("%d down, %s", j, x.name))
		c.Rate(stopped+j, j, 1/x.mean)
		if j < spare {
			c.Rate(stopped+j, stopped+j+1, r.failing(j))
		} else {
			c.Rate(stopped+j, j+1, r.failing(j))
		}
		if j > 0 {
			c.Rate(stopped+j, stopped+j-1, r.mending(j))
		}
	}
	return c
}

// Standby is a system with one active component and spares. Spares do not fail (cold standby) or fail more slowly (warm
// standby). When the active component fails, a spare takes over. If the switchover fails, the system is down until it
// is switched manually.
type Standby struct {
	Spares  int
	MTTF    float64 // mean time to failure of the active component
	Dormant float64 // a spare's failure rate as a fraction of the active one's; 0 for cold standby
	Missed  float64 // probability that a switchover fails
	Manual  float64 // mean time to switch manually, in hours; needed only if Missed is not 0
	MTTR    float64 // mean time to repair; 0 means no repair
	Crews   int     // number of components that can be repaired at once; 0 means all
}

// Validate reports all invalid fields.
func (s Standby) Validate() error {
	var errs []error
	wrong := func(field string, got any, want string) {
		errs = append(errs, fmt.Errorf("reliability: Standby.%s is %v, want %s", field, got, want))
	}
	if s.Spares < 0 || s.Spares >= maxParts {
		wrong("Spares", s.Spares, fmt.Sprintf("0 to %d", maxParts-1))
	}
	if !isTime(s.MTTF) {
		wrong("MTTF", s.MTTF, wantHours)
	}
	if !(s.Dormant >= 0 && s.Dormant <= 1) {
		wrong("Dormant", s.Dormant, "0 to 1")
	}
	if !(s.Missed >= 0 && s.Missed <= 1) {
		wrong("Missed", s.Missed, "0 to 1")
	}
	if s.Missed > 0 && !isTime(s.Manual) {
		wrong("Manual", s.Manual, wantHours)
	}
	if s.MTTR != 0 && !isTime(s.MTTR) {
		wrong("MTTR", s.MTTR, wantHours+", or 0 for no repair")
	}
	if s.Crews < 0 {
		wrong("Crews", s.Crews, "at least 1, or 0 for one per component")
	}
	return errors.Join(errs...)
}

// Chain returns the Markov chain. In state j, j components are down and another is active, except that all are down in
// state Spares+1. If Missed is not 0, state Spares+1+j, for j >= 1, has j components down after a failed switchover.
func (s Standby) Chain() (*Chain, error) {
	if err := s.Validate(); err != nil {
		return nil, err
	}
	parts, missed := s.Spares+1, s.Spares+1
	states := parts + 1
	if s.Missed > 0 {
		states = 2 * parts
	}
	c := NewChain(states)
	for j := range parts + 1 {
		c.Name(j, fmt.Sprintf("%d down", j))
		if j > 0 && s.MTTR > 0 {
			c.Rate(j, j-1, s.mending(j))
		}
	}
	for j := range parts {
		asleep := float64(parts-1-j) * s.Dormant / s.MTTF
		if j+1 == parts {
			c.Rate(j, parts, 1/s.MTTF)
		} else {
			c.Rate(j, j+1, (1-s.Missed)/s.MTTF+asleep)
			if s.Missed > 0 {
				c.Rate(j, missed+j+1, s.Missed/s.MTTF)
			}
		}
		if s.Missed == 0 || j == 0 {
			continue
		}
		c.Name(missed+j, fmt.Sprintf("%d down, switch missed", j))
		c.Rate(missed+j, j, 1/s.Manual)
		waiting := float64(parts-j) * s.Dormant / s.MTTF
		if j+1 == parts {
			c.Rate(missed+j, parts, waiting)
		} else {
			c.Rate(missed+j, missed+j+1, waiting)
		}
	}
	return c, nil
}

func (s Standby) mending(down int) float64 {
	if s.Crews > 0 {
		down = min(s.Crews, down)
	}
	return float64(down) / s.MTTR
}

// Works reports whether the system works in a state of Chain.
func (s Standby) Works(state int) bool { return state <= s.Spares }

// FirstFailure returns the mean time to the first system failure, starting with all components up.
func (s Standby) FirstFailure() (float64, error) { return firstFailure(s.Chain, s.Works) }

// Evaluate returns the system's steady-state metrics, which assume repair.
func (s Standby) Evaluate() (Result, error) { return steadyMetrics(s.Chain, s.Works) }

// steadyMetrics builds a chain and evaluates its steady state.
func steadyMetrics(chain func() (*Chain, error), works func(state int) bool) (Result, error) {
	c, err := chain()
	if err != nil {
		return Result{}, err
	}
	return c.Evaluate(works)
}

// firstFailure returns the mean time from state 0 of a chain to a state in which the system does not work.
func firstFailure(chain func() (*Chain, error), works func(state int) bool) (float64, error) {
	c, err := chain()
	if err != nil {
		return 0, err
	}
	a, err := c.Absorption(c.At(0), func(s int) bool { return !works(s) })
	return a.Mean, err
}
