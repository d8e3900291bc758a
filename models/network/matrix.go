package network

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"lightcone/internal/text/spell"
	"lightcone/models/dist"
	"lightcone/sim"
)

// Matrix holds measured round-trip times between regions. It is immutable. The times are never computed from distances,
// because Internet paths do not follow geography.
type Matrix struct {
	regions  []string
	rtt      []time.Duration   // row by row
	misnamed map[string]string // see MisnamedRow; never iterated
	assumed  []string          // see Assumed
}

// longestRTT is the maximum round-trip time. A longer one is taken to be in the wrong unit.
const longestRTT = time.Hour

// NewMatrix returns a matrix in which rtt[a][b] is the round-trip time between the named regions a and b, and rtt[a][a]
// is the time within a region. It reports every problem: empty or duplicate names, rows of the wrong length, times that
// are not positive or exceed an hour, and asymmetric pairs. For delays that depend on the direction, use a
// [LatencyMatrix].
func NewMatrix(regions []string, rtt [][]time.Duration) (*Matrix, error) {
	p := problems{model: "Matrix"}
	n := len(regions)
	if n == 0 {
		p.add("regions", "empty", "at least one")
	}
	for i, name := range regions {
		if name == "" || name[0] == '#' || slices.Index(regions, name) < i {
			p.add(fmt.Sprintf("regions[%d]", i), fmt.Sprintf("%q", name), "a unique name that does not start with #")
		}
	}
	if len(rtt) != n {
		p.add("rtt", fmt.Sprintf("%d rows", len(rtt)), fmt.Sprintf("%d, one per region", n))
	}
	m := &Matrix{regions: slices.Clone(regions)}
	for a, row := range rtt {
		if len(row) != n {
			p.add(fmt.Sprintf("rtt[%d]", a), fmt.Sprintf("%d long", len(row)), fmt.Sprintf("%d, one per region", n))
		}
		for b, d := range row {
			if d <= 0 || d > longestRTT {
				p.add(fmt.Sprintf("rtt[%d][%d]", a, b), d, fmt.Sprintf("more than 0 and at most %v", longestRTT))
			}
			if b < a && a < len(rtt[b]) && rtt[b][a] != d {
				p.add(fmt.Sprintf("rtt[%d][%d]", a, b), d, fmt.Sprintf("%v as in the other direction", rtt[b][a]))
			}
		}
		m.rtt = append(m.rtt, row...)
	}
	if err := p.join(); err != nil {
		return nil, err
	}
	return m, nil
}

// Regions returns the region names, in order.
func (m *Matrix) Regions() []string { return slices.Clone(m.regions) }

// MisnamedRow returns the label of the row that [ReadLatencies] ignored where a square table should have had the row of a region.
// It returns "" if there is none.
func (m *Matrix) MisnamedRow(region string) string { return m.misnamed[region] }

// Assumed reports whether the time within a region is the default of [ReadLatencies], because the table had none.
func (m *Matrix) Assumed(region string) bool { return slices.Contains(m.assumed, region) }

// RTT returns the round-trip time between two regions, or within one. If the two directions were measured separately,
// it returns their mean. The error for an unknown region suggests the closest name.
func (m *Matrix) RTT(a, b string) (time.Duration, error) {
	i, errA := m.find(a)
	j, errB := m.find(b)
	if err := errors.Join(errA, errB); err != nil {
		return 0, err
	}
	return (m.at(i, j) + m.at(j, i)) / 2, nil
}

func (m *Matrix) at(i, j int) time.Duration { return m.rtt[i*len(m.regions)+j] }

// find returns the row of a region.
func (m *Matrix) find(name string) (int, error) {
	if i := slices.Index(m.regions, name); i >= 0 {
		return i, nil
	}
	want := fmt.Sprintf("one of the %d regions in the matrix", len(m.regions))
	if near := dist.Nearest(name, m.regions); near != "" {
		want += "; the nearest is " + strconv.Quote(near)
	}
	return 0, fmt.Errorf("network: region is %q, want %s", spell.Clip(name, maxShown), want)
}

// rows returns the row of each named region. Names may repeat.
func (m *Matrix) rows(names []string) ([]int, error) {
	var errs []error
	rows := make([]int, len(names))
	for i, name := range names {
		row, err := m.find(name)
		if err != nil {
			errs = append(errs, err)
		}
		rows[i] = row
	}
	if len(names) == 0 {
		errs = append(errs, errors.New("network: no regions given, want at least one"))
	}
	return rows, errors.Join(errs...)
}

// Select returns the matrix of some of the regions, in the order given.
func (m *Matrix) Select(regions ...string) (*Matrix, error) {
	rows, err := m.rows(regions)
	if err != nil {
		return nil, err
	}
	for i, name := range regions {
		if slices.Index(regions, name) < i {
			return nil, fmt.Errorf("network: Matrix.regions[%d] is %q, want a unique name that does not start with #", i, spell.Clip(name, maxShown))
		}
	}
	few := &Matrix{regions: slices.Clone(regions)}
	for _, i := range rows {
		for _, j := range rows {
			few.rtt = append(few.rtt, m.at(i, j))
		}
	}
	return few, nil
}

// Network returns a network that places node i in placement[i mod len(placement)]. It delays each message by half the
// round-trip time between the sender's and receiver's regions, with the given jitter. Regions may repeat, and nodes in
// the same region use the matrix's diagonal.
//
// The times in a matrix are means. To preserve them, use [Spread] for Jitter.Factor, since it has mean 1.
func (m *Matrix) Network(placement []string, j Jitter) (sim.Network, error) {
	place, err := m.rows(placement)
	if err != nil {
		return nil, err
	}
	n := LatencyMatrix{Delay: make([][]time.Duration, len(m.regions)), Place: place, Jitter: j}
	for a := range n.Delay {
		for b := range m.regions {
			n.Delay[a] = append(n.Delay[a], m.at(a, b)/2)
		}
	}
	if err := n.Validate(); err != nil {
		return nil, err
	}
	return n, nil
}

// maxShown is the maximum number of bytes of input that an error quotes.
const maxShown = 40
