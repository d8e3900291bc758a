package reliability

// SurvivalPoint is a point of a survival curve.
type SurvivalPoint struct {
	Hours  float64
	Failed float64 // the probability that the system has been down by then, as in Mission
}

// SurvivalCurve returns Mission.Failed for times from 0 to the given hours, in ascending order and close enough to plot.
// exact and the errors are as for [Diagram.Mission].
func (d *Diagram) SurvivalCurve(hours float64) (curve []SurvivalPoint, exact bool, err error) {
	const steps = 128
	c, err := d.compileMission(hours)
	if err != nil {
		return nil, false, err
	}
	if !c.repairs() {
		for i := range steps + 1 {
			t := float64(hours / steps * float64(i))
			c.p, c.q = c.survival(t)
			down, _ := c.probabilities()
			curve = append(curve, SurvivalPoint{t, down[c.root]})
		}
		return curve, true, nil
	}
	if curve, ok := d.chainCurve(hours, steps); ok {
		return curve, true, nil
	}
	return c.integrate(&Mission{Hours: hours}), false, nil
}

// chainCurve is like chainFailed, for evenly spaced times.
func (d *Diagram) chainCurve(hours float64, steps int) (curve []SurvivalPoint, ok bool) {
	chain, failed, ok := d.missionChain(hours)
	if !ok {
		return nil, false
	}
	step := hours / float64(steps)
	states := chain.At(0)
	for i := range steps + 1 {
		point := SurvivalPoint{Hours: float64(step * float64(i))}
		for s, p := range states {
			states[s] = min(p, 1) // Transient refuses a rounding error above 1
			if failed(s) {        // the chain never leaves such a state
				point.Failed += states[s]
			}
		}
		curve = append(curve, point)
		var err error
		if states, err = chain.Transient(states, step); err != nil {
			return nil, false
		}
	}
	return curve, true
}
