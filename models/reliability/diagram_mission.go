package reliability

import (
	"fmt"
	"math"
	"slices"
)

// Mission describes a system during a mission of the given Hours, starting with all components up. Times to failure and
// to repair are exponential, and each component has its own repair crew. A component without an MTTF and MTTR is down
// with its probability Q throughout, including at the start.
type Mission struct {
	Hours float64
	// Unrepaired is the probability that the system is down at the end if nothing is repaired: 1 - R(t).
	Unrepaired float64
	// Failed is the probability that the system is down at least once, with repair. For a small system it comes from
	// the full Markov chain, and Exact is true. Otherwise it is 1 - exp(-h), where h is the integral of the failure
	// frequency w divided by the availability A (Vesely 1970). That is accurate if repairs are short.
	Failed float64
	Exact  bool
	// FailedLow and FailedHigh are bounds on Failed. FailedLow is the peak unavailability. FailedHigh is the expected
	// number of failures plus the probability of being down at the start.
	FailedLow, FailedHigh float64
	Unavailability        float64 // at the end, with repair
	Downtime              float64 // expected hours down
	Failures              float64 // expected number of system failures
}

// chainStates is the largest number of states for which a system is solved exactly as a Markov chain. That is enough
// for 8 different components, or for 255 interchangeable ones.
const chainStates = 256

// Mission analyzes the system over a mission of the given length in hours. It returns an error if the system depends on
// a component that has no MTTF and MTTR, or if the diagram is invalid or too large.
func (d *Diagram) Mission(hours float64) (Mission, error) {
	c, err := d.compileMission(hours)
	if err != nil {
		return Mission{}, err
	}
	m := Mission{Hours: hours}
	p, q := c.p, c.q
	defer func() { c.p, c.q = p, q }()
	c.p, c.q = c.survival(hours)
	down, _ := c.probabilities()
	m.Unrepaired = down[c.root]
	c.integrate(&m)
	if !c.repairs() { // without repair, the first failure is permanent
		m.Failed, m.Exact = m.Unrepaired, true
	} else if exact, ok := d.chainFailed(hours); ok {
		m.Failed, m.Exact = exact, true
	}
	m.FailedHigh = min(m.FailedHigh, 1)
	return m, nil
}

// compileMission compiles the diagram, and checks that it can be analyzed over a mission of some hours.
func (d *Diagram) compileMission(hours float64) (*decisions, error) {
	if !(hours > 0 && hours <= math.MaxFloat64/4) {
		return nil, fmt.Errorf("reliability: Mission: hours is %v, want more than 0, and finite", hours)
	}
	c, err := d.compile(maxNodes)
	if err != nil {
		return nil, err
	}
	return c, c.timed("Mission")
}

// repairs reports whether any component is repaired.
func (c *decisions) repairs() bool {
	return slices.ContainsFunc(c.parts, func(p Part) bool { return p.MTTF > 0 && !p.Unrepaired() })
}

// point returns each component's probabilities of being up and down at time t with repair, indexed by BDD level.
func (c *decisions) point(t float64) (p, q []float64) {
	p, q = make([]float64, len(c.part)), make([]float64, len(c.part))
	for level, part := range c.part {
		if c.repeatsLevel(level) {
			p[level], q[level] = p[level-1], q[level-1]
		} else if l := c.parts[part].life(); l != nil {
			now := c.standbyAt(l, t)
			p[level], q[level] = now.up, now.down
		} else {
			p[level], q[level] = c.parts[part].point(t)
		}
	}
	return p, q
}

// repeatsLevel reports whether the component at a level has the same probabilities as the one above it.
func (c *decisions) repeatsLevel(level int) bool {
	return level > 0 && c.parts[c.part[level]].failsLike(c.parts[c.part[level-1]])
}

// point returns the probabilities that the component is up and down at time t, given that it is up at 0.
func (p Part) point(t float64) (up, down float64) {
	switch {
	case p.standby != nil:
		now := p.standby.life.at(t)
		return now.up, now.down
	case p.MTTF > 0 && p.MTTR > 0:
		rate := float64(t * (1/p.MTTF + 1/p.MTTR))
		return p.MTTF/(p.MTTF+p.MTTR) + float64(p.Q*exp(-rate)), float64(p.Q * -expm1(-rate))
	case p.MTTF > 0:
		return 1, 0
	}
	return 1 - p.Q, p.Q
}

// After returns a snapshot of the diagram the given number of hours after all components were up. Each component's Q
// becomes its probability of being down at that time. Components without an MTTF and MTTR are unchanged.
func (d *Diagram) After(hours float64) *Diagram {
	part := -1
	return d.rebuild(func(n *node) {
		if n.op != opPart {
			return
		}
		part++
		if n.part.standby != nil { // or an unnamed group would be numbered among the other components
			n.name = d.parts[part].Name
			n.part.Name = n.name
		}
		if n.part.MTTF > 0 {
			_, q := n.part.point(hours)
			n.part = Part{Name: n.part.Name, Q: q}
		}
	})
}

// moment returns the unavailability, the availability and the failure frequency at time t.
func (c *decisions) moment(t float64) (down, up, frequency float64) {
	c.p, c.q = c.point(t)
	downs, ups := c.probabilities()
	for part, b := range c.birnbaum(downs, ups) {
		if l := c.parts[part].life(); l != nil {
			frequency += float64(b * c.standbyAt(l, t).density)
		} else if mttf := c.parts[part].MTTF; mttf > 0 && b > 0 {
			frequency += float64(b*c.p[c.level[part]]) / mttf
		}
	}
	return downs[c.root], ups[c.root], frequency
}

// integrate integrates over the mission with the 5-point Gauss rule. The first integration interval is a fraction of
// the shortest mean time, and later ones grow geometrically. It returns the approximate survival curve, with a point for
// each interval.
func (c *decisions) integrate(m *Mission) []SurvivalPoint {
	shortest := min(m.Hours, c.firstPartFailure()) // a long series fails much sooner than any one of its components
	for _, p := range c.parts {
		if p.MTTR > 0 {
			shortest = min(shortest, p.MTTF, p.MTTR)
		}
	}
	start, _, _ := c.moment(0)
	hazard := 0.
	m.FailedLow = start
	curve := []SurvivalPoint{{0, start}}
	for from, piece := 0., max(shortest/4, float64(m.Hours*1e-12)); from < m.Hours; {
		step := c.gentlePart(from, piece)
		piece += step / 4
		to := min(from+step, m.Hours)
		half := (to - from) / 2
		for i, x := range gaussNodes {
			down, up, frequency := c.moment(from + float64(half*(1+x)))
			w := float64(half * gaussWeights[i])
			m.Downtime += float64(w * down)
			m.Failures += float64(w * frequency)
			if up > 0 {
				hazard += float64(w*frequency) / up
			}
			m.FailedLow = max(m.FailedLow, down)
		}
		m.Failed = start + float64((1-start)*-expm1(-hazard))
		curve = append(curve, SurvivalPoint{to, m.Failed})
		from = to
	}
	m.Unavailability, _, _ = c.moment(m.Hours)
	m.FailedLow = max(m.FailedLow, m.Unavailability)
	m.FailedHigh = start + m.Failures
	return curve
}

// gentlePart returns how much of an interval one step of the integration may take. A block that counts very many
// components goes from surely up to surely down within a few percent of the time. So does a standby group with many units.
func (c *decisions) gentlePart(from, length float64) float64 {
	const many, negligible = 256, 1e-20
	if len(c.parts) <= many && !c.hasStandby() {
		return length
	}
	before, _, _ := c.moment(from)
	after, _, _ := c.moment(from + length)
	if after-before > 0.01 || after > 2*before && after > negligible {
		return length / 8
	}
	return length
}

// chainFailed uses the full Markov chain to compute the probability that a small system has been down.
func (d *Diagram) chainFailed(hours float64) (float64, bool) {
	chain, failed, ok := d.missionChain(hours)
	if !ok {
		return 0, false
	}
	p, err := chain.Passage(chain.At(0), failed, hours)
	return p, err == nil
}

// missionChain is like untilFailed, but ok is also false if a mission of some hours would take too long to solve.
func (d *Diagram) missionChain(hours float64) (chain *Chain, failed func(state int) bool, ok bool) {
	const limit = 2e5 // expected jumps within the mission
	moves := 0.
	for _, p := range d.parts {
		if l := p.life(); l != nil {
			moves += float64(hours * l.fastest)
		} else if p.MTTF > 0 && p.MTTR > 0 {
			moves += hours/p.MTTF + hours/p.MTTR
		}
	}
	if moves > limit {
		return nil, nil, false
	}
	return d.untilFailed()
}

// untilFailed returns the Markov chain of a small system that starts with all components up, and a predicate for its
// failed states. ok is false if there could be more than chainStates states or if any component has no mean times.
func (d *Diagram) untilFailed() (chain *Chain, failed func(state int) bool, ok bool) {
	for _, p := range d.parts {
		isTimed := p.MTTF > 0 && p.MTTR > 0
		if !isTimed && (p.MTTF > 0 || p.Q > 0 && p.Q < 1) {
			return nil, nil, false
		}
	}
	// A state is a number with a digit for each class, which counts its components that are down. A standby group
	// is a class of its own, whose digit is the state of the group.
	classes := d.interchangeable()
	place := make([]int, len(classes))
	base := make([]int, len(classes))
	size := 1
	for i, class := range classes {
		place[i] = size
		base[i] = len(class) + 1
		if l := d.parts[class[0]].life(); l != nil {
			base[i] = len(l.from)
		}
		size *= base[i]
		if size > chainStates {
			return nil, nil, false
		}
	}
	digit := func(state, class int) int { return state / place[class] % base[class] }
	works := func(state int) bool {
		up := make([]bool, len(d.parts))
		for i, p := range d.parts {
			up[i] = p.MTTF > 0 || p.Q < 1
		}
		for i, class := range classes {
			if d.parts[class[0]].standby != nil {
				up[class[0]] = digit(state, i) != groupFailed
				continue
			}
			for _, part := range class[:digit(state, i)] {
				up[part] = false
			}
		}
		return d.Works(up)
	}
	const down = -1
	chain, states, err := Explore(0, func(from int, move func(int, float64)) {
		if from == down || !works(from) {
			return
		}
		fail := func(to int, rate float64) {
			if !works(to) {
				to = down
			}
			move(to, rate)
		}
		for i, class := range classes {
			p := d.parts[class[0]]
			if l := p.life(); l != nil {
				now := digit(from, i)
				for _, t := range l.from[now] {
					fail(from+(t.to-now)*place[i], t.rate)
				}
				continue
			}
			broken := digit(from, i)
			if broken > 0 {
				move(from-place[i], float64(broken)/p.MTTR)
			}
			if broken < len(class) {
				fail(from+place[i], float64(len(class)-broken)/p.MTTF)
			}
		}
	})
	if err != nil {
		return nil, nil, false
	}
	return chain, func(s int) bool { return states[s] == down || !works(states[s]) }, true
}

// interchangeable divides the components with mean times into classes of indices, such that it matters only how many of
// a class are down. Its members have the same mean times, and occur only in one block that counts its working children.
func (d *Diagram) interchangeable() (classes [][]int) {
	parents := make([][]*node, len(d.blocks))
	for i, kids := range d.kids {
		for _, kid := range kids {
			parents[kid] = append(parents[kid], d.blocks[i])
		}
	}
	type kind struct {
		block      *node // the parent, or the component itself if it is alone in its class
		mttf, mttr float64
	}
	classOf := map[kind]int{}
	part := -1
	for i, n := range d.blocks {
		if n.op != opPart {
			continue
		}
		part++
		if n.part.MTTF == 0 {
			continue
		}
		k := kind{n, n.part.MTTF, n.part.MTTR}
		if n.part.standby == nil && len(parents[i]) == 1 && slices.Contains([]op{opSeries, opParallel, opKofN}, parents[i][0].op) {
			k.block = parents[i][0]
		}
		if _, ok := classOf[k]; !ok {
			classOf[k] = len(classes)
			classes = append(classes, nil)
		}
		classes[classOf[k]] = append(classes[classOf[k]], part)
	}
	return classes
}
