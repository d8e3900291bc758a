package overview

import "lightcone/sim"

// columns is the resolution of a plot's time axis.
const columns = 500

// maxPoints is the size at which a series is thinned. Thinning leaves about two points for each column.
const maxPoints = 4 * columns

// Point is a duration that was observed at a time.
type Point struct {
	At, Value sim.Time
}

// Series holds a bounded number of points, in the order in which they were added.
type Series struct {
	Points  []Point
	Thinned bool // some points were dropped
}

func (s *Series) add(p Point) {
	if len(s.Points) >= maxPoints {
		s.thin()
	}
	s.Points = append(s.Points, p)
}

// thin keeps the first point, and the lowest and highest of each column, so that a plot still shows the extremes.
func (s *Series) thin() {
	var end sim.Time
	for _, p := range s.Points {
		end = max(end, p.At)
	}
	width := end/columns + 1
	var lowest, highest [columns]*Point
	for i := range s.Points {
		p := &s.Points[i]
		column := p.At / width
		if lowest[column] == nil || p.Value < lowest[column].Value {
			lowest[column] = p
		}
		if highest[column] == nil || p.Value >= highest[column].Value {
			highest[column] = p
		}
	}
	var kept []Point
	for i := range s.Points {
		p := &s.Points[i]
		column := p.At / width
		if i == 0 || p == lowest[column] || p == highest[column] {
			kept = append(kept, *p)
		}
	}
	s.Points = kept
	s.Thinned = true
}

// highest returns the largest value, or 0 if there is none.
func (s *Series) highest() (value sim.Time) {
	for _, p := range s.Points {
		value = max(value, p.Value)
	}
	return value
}
