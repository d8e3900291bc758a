package reliability

import (
	"math"
	"slices"
)

// standbyLife is the distribution of a standby group's lifetime. It is immutable.
//
// An integral needs the distribution at thousands of times. Chain.Transient alone takes time in proportion to the fastest
// rate, which is too slow if one unit lasts far longer than another. The closed form divides by differences of rates, and
// loses its digits if they are close. This type therefore keeps the transition probabilities for times that double.
type standbyLife struct {
	from    [][]transition // see StandbyGroup.transitions
	chain   *Chain
	mean    float64
	fastest float64 // the highest rate at which a state is left
	step    float64 // hours; a power of two, so that a time splits into steps without rounding
	// leaps[k][i][j] is the probability of getting from state i to state j in 2^k steps. In the last leap, the group surely fails.
	leaps [][][]float64
}

// newStandbyLife solves the chain of a group.
func newStandbyLife(from [][]transition) (*standbyLife, error) {
	l := &standbyLife{from: from, chain: NewChain(len(from))}
	for s, transitions := range from {
		for _, t := range transitions {
			l.chain.Rate(s, t.to, t.rate)
		}
		l.fastest = max(l.fastest, l.chain.exit(s))
	}
	absorbed, err := l.chain.Absorption(l.chain.At(groupNew), func(s int) bool { return s == groupFailed })
	if err != nil {
		return nil, err
	}
	l.mean = absorbed.Mean
	_, exponent := math.Frexp(l.fastest)
	l.step = math.Ldexp(1, -exponent)

	leap := make([][]float64, len(from))
	for s := range leap {
		if leap[s], err = l.chain.Transient(l.chain.At(s), l.step); err != nil {
			return nil, err
		}
	}
	canSurvive := func(row []float64) bool { return working(row) > 0 }
	for hours := l.step; ; hours += hours {
		// No state is entered twice, so this is the exact diagonal. Squaring would double its error with each leap.
		for s := range leap {
			leap[s][s] = exp(-float64(l.chain.exit(s) * hours))
		}
		l.leaps = append(l.leaps, leap)
		if !slices.ContainsFunc(leap, canSurvive) {
			return l, nil
		}
		twice := make([][]float64, len(leap))
		for s, row := range leap {
			twice[s] = advance(row, leap)
		}
		leap = twice
	}
}

// advance returns the distribution of the states after a leap.
func advance(before []float64, leap [][]float64) []float64 {
	after := make([]float64, len(before))
	for i, p := range before {
		if p == 0 {
			continue
		}
		for j, q := range leap[i] {
			after[j] += float64(p * q)
		}
	}
	return after
}

// working returns the probability that a group works, given the distribution of its states.
func working(states []float64) float64 {
	sum := 0.
	for s, p := range states {
		if s != groupFailed {
			sum += p
		}
	}
	return sum
}

// standbyPoint describes a standby group at one time.
type standbyPoint struct {
	hours    float64
	up, down float64 // probabilities
	density  float64 // of the lifetime, per hour
}

// at returns the state of the group some hours after it was new.
func (l *standbyLife) at(hours float64) standbyPoint {
	if hours >= math.Ldexp(l.step, len(l.leaps)-1) {
		return standbyPoint{hours: hours, down: 1}
	}
	states, _ := l.chain.Transient(l.chain.At(groupNew), math.Mod(hours, l.step)) // a whole step has succeeded
	steps := math.Floor(hours / l.step)
	for _, leap := range l.leaps {
		if math.Mod(steps, 2) == 1 {
			states = advance(states, leap)
		}
		steps = math.Floor(steps / 2)
	}
	p := standbyPoint{hours: hours, up: working(states), down: states[groupFailed]}
	if p.up < p.down { // the smaller one has the digits, and rounding must not take the other above 1
		p.down = 1 - p.up
	} else {
		p.up = 1 - p.down
	}
	for s, transitions := range l.from {
		for _, t := range transitions {
			if t.to == groupFailed {
				p.density += float64(states[s] * t.rate)
			}
		}
	}
	return p
}

// standbyAt is like standbyLife.at, but computes the result only once for all copies of a group.
func (c *decisions) standbyAt(l *standbyLife, hours float64) standbyPoint {
	if c.standbys == nil {
		c.standbys = map[*standbyLife]standbyPoint{}
	}
	if last, ok := c.standbys[l]; !ok || last.hours != hours {
		c.standbys[l] = l.at(hours)
	}
	return c.standbys[l]
}

// hasStandby reports whether any component is a standby group.
func (c *decisions) hasStandby() bool {
	return slices.ContainsFunc(c.parts, func(p Part) bool { return p.standby != nil })
}
