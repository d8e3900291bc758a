package skew

import "slices"

const (
	maxRows    = 4000 // a longer series is thinned
	periods    = 250  // thinning keeps at most four rows in each of this many equal periods
	maxColumns = 32   // with more nodes, only the lowest and highest errors are kept
)

// row is a point with the error of each node, in ns.
type row struct {
	point
	errors []float64 // nil with more than maxColumns nodes
}

// series holds the clock errors over time. A jump is two rows with the same time.
type series struct {
	rows    []row
	thinned bool
}

// add appends a row, unless it repeats the last one.
func (s *series) add(next row) {
	if len(s.rows) > 0 {
		last := s.rows[len(s.rows)-1]
		if last.point == next.point && slices.Equal(last.errors, next.errors) {
			return
		}
	}
	s.rows = append(s.rows, next)
	if len(s.rows) > maxRows {
		s.thin()
	}
}

// thin reduces each period to its outline. Evenly spaced samples would miss the peaks of a sawtooth.
func (s *series) thin() {
	width := s.rows[len(s.rows)-1].at/periods + 1
	var kept []row
	for rest := s.rows; len(rest) > 0; {
		period := rest[0].at / width
		n := 1
		for n < len(rest) && rest[n].at/width == period {
			n++
		}
		kept = append(kept, outline(rest[:n])...)
		rest = rest[n:]
	}
	s.rows = kept
	s.thinned = true
}

// outline returns the first and last rows, and those with the least and the greatest skew.
func outline(rows []row) (kept []row) {
	var least, greatest int
	for i, r := range rows {
		if r.skew() < rows[least].skew() {
			least = i
		}
		if r.skew() > rows[greatest].skew() {
			greatest = i
		}
	}
	for i, r := range rows {
		if i == 0 || i == least || i == greatest || i == len(rows)-1 {
			kept = append(kept, r)
		}
	}
	return kept
}
