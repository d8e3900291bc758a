package renewal

import (
	"errors"
	"fmt"

	"lightcone/models/dist"
	"lightcone/models/reliability"
)

// Of returns the system that a diagram describes, so that the results of Evaluate can be checked by simulation. The
// system uses hours, exponential times to failure and to repair, one crew per component, and the diagram's component
// order. The caller may change its distributions, crews and shocks.
//
// A component that has only a probability of being down gets a mean repair time of one hour. That does not affect the
// unavailability, but it does affect every other result. A component that is never repaired stays down for 1e99 hours,
// which is longer than any of the [System.Lives]. So does a standby group, which [System.Forced] does not take.
func Of(d *reliability.Diagram) (System, error) {
	if err := d.Validate(); err != nil {
		return System{}, err
	}
	s := System{Works: d.Works}
	var errs []error
	for _, p := range d.Parts() {
		part, err := partOf(p)
		if err != nil {
			errs = append(errs, err)
		}
		s.Parts = append(s.Parts, part)
	}
	if err := errors.Join(errs...); err != nil {
		return System{}, err
	}
	return s, s.Validate()
}

// forEver is the repair time of a component that is never repaired. It is longer than any lifetime, but finite so that
// it can be summed.
const forEver = 1e99

func partOf(p reliability.Part) (Part, error) {
	part := Part{Name: p.Name, Down: dist.Exponential{Mean: 1}}
	group, isStandby := p.Standby()
	switch {
	case isStandby:
		part.standby = &group
		part.Down = dist.Constant{Value: forEver}
	case p.MTTF > 0 && p.Unrepaired():
		part.Up, part.Down = dist.Exponential{Mean: p.MTTF}, dist.Constant{Value: forEver}
	case p.MTTF > 0 && p.MTTR > 0:
		part.Up, part.Down = dist.Exponential{Mean: p.MTTF}, dist.Exponential{Mean: p.MTTR}
	case p.MTTF > 0:
		return part, fmt.Errorf("renewal: component %q: MTTR is 0, want a positive number of hours", p.Name)
	case p.Q == 1:
		return part, fmt.Errorf("renewal: component %q is always down, want one that can be repaired", p.Name)
	case p.Q > 0:
		part.Up = dist.Exponential{Mean: (1 - p.Q) / p.Q}
	}
	return part, nil
}
