package skew

import (
	"math"
	"slices"

	"lightcone/sim"
)

// point holds the lowest and highest clock error at one time, in ns.
type point struct {
	at              sim.Time
	lowest, highest float64
}

func (p point) skew() float64 { return p.highest - p.lowest }

// segment is a period in which every clock's error is linear. A position in it is a fraction from 0 to 1.
type segment struct {
	from, to   sim.Time
	start, end []float64 // the errors by node, in ns
}

// gain returns how much a node's error grows during the segment.
func (s segment) gain(node int) float64 { return s.end[node] - s.start[node] }

func (s segment) errorOf(node int, fraction float64) float64 {
	return s.start[node] + float64(fraction*s.gain(node))
}

// errors returns the error of each node at a position.
func (s segment) errors(fraction float64) []float64 {
	errors := make([]float64, len(s.start))
	for node := range errors {
		errors[node] = s.errorOf(node, fraction)
	}
	return errors
}

func (s segment) point(fraction float64) point {
	p := point{at: interpolate(s.from, s.to, fraction), lowest: math.Inf(1), highest: math.Inf(-1)}
	for node := range s.start {
		e := s.errorOf(node, fraction)
		p.lowest = min(p.lowest, e)
		p.highest = max(p.highest, e)
	}
	return p
}

func interpolate(from, to sim.Time, fraction float64) sim.Time {
	if fraction == 1 { // a float64 cannot hold every long duration
		return to
	}
	return from + sim.Time(math.Round(fraction*float64(to-from)))
}

// corners returns the positions between which the skew is linear, in order.
func (s segment) corners() []float64 {
	list := slices.Concat([]float64{0, 1}, s.leadChanges(+1), s.leadChanges(-1))
	slices.Sort(list)
	return slices.Compact(list)
}

// leadChanges returns the positions at which another clock becomes the one furthest ahead, if sign is +1, or furthest
// behind, if it is -1.
func (s segment) leadChanges(sign float64) (positions []float64) {
	leader := 0
	for node := range s.start {
		if sign*s.start[node] > sign*s.start[leader] {
			leader = node
		}
	}
	// Each leader is faster than the one before, so the loop ends.
	for {
		next := leader
		earliest := 1.0
		for node := range s.start {
			gap := sign * (s.start[leader] - s.start[node])
			closing := sign * (s.gain(node) - s.gain(leader))
			if closing > 0 && gap/closing < earliest {
				next = node
				earliest = gap / closing
			}
		}
		if next == leader {
			return positions
		}
		positions = append(positions, max(earliest, 0))
		leader = next
	}
}
