// Package quorumloss estimates the long-run downtime of a service under random crashes.
//
// At real failure rates, runs see many failovers of a second each, and no loss of a quorum, which lasts for hours and
// may be most of the downtime. Their confidence interval is then narrow, and far from the truth. Where a block diagram
// is exact, [Risk.Estimate] therefore takes the losses from the diagram, and only the other outages from the runs.
// Elsewhere, [Gap.Widen] makes room in a confidence interval for the losses that the runs have missed.
package quorumloss

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"lightcone/sim"
	"lightcone/sim/measure"
)

// Sample is what one or more runs saw. Times are in seconds.
type Sample struct {
	Measured float64 `json:"measured"`
	Down     float64 `json:"down"`
	Outages  int     `json:"outages"`
	Losses   int     `json:"losses"` // the outages in which too few servers were up
	Lost     float64 `json:"lost"`   // their part of Down

	// Squares is the sum of the squared lengths of the outages, without their part of Lost. Older records lack it.
	Squares float64 `json:"squares,omitempty"`
}

// Quorum says how many of which servers a service needs. The zero value is for a service that no such count describes.
type Quorum struct {
	Voters []int
	Needed int
}

// SampleOf returns what a run saw.
func SampleOf(r *measure.Report, q Quorum) Sample {
	lacking := q.lacking(r)
	s := Sample{Measured: r.Length().Seconds(), Down: r.Down().Seconds(), Outages: len(r.Outages)}
	for i := range r.Outages {
		var lost time.Duration
		switch o := &r.Outages[i]; {
		case o.Parts != nil && o.Parts[0].Term != measure.Unaccounted: // the causes follow changes of the membership
			lost = timeByCause(o)
		case q.Needed > 0:
			lost = overlap(o.Span, lacking)
		case lastsUntilRepair(r, o.Span):
			lost = o.Length()
		}
		if lost > 0 {
			s.Losses++
			s.Lost += lost.Seconds()
		}
		rest := (r.Outages[i].Length() - lost).Seconds()
		s.Squares += float64(rest * rest)
	}
	return s
}

// timeByCause returns the part of an outage whose cause is that too few servers were up.
func timeByCause(o *measure.Outage) (lost time.Duration) {
	for _, part := range o.Parts {
		if part.Term == measure.Quorum || part.Term == measure.Correlation {
			lost += part.Length()
		}
	}
	return lost
}

// lacking returns the periods in which too few voters were up, in order.
func (q Quorum) lacking(r *measure.Report) (periods []measure.Span) {
	type change struct {
		at sim.Time
		by int
	}
	var changes []change
	for _, voter := range q.Voters {
		for _, down := range r.Nodes[voter].Down {
			changes = append(changes, change{down.From, -1}, change{down.To, +1})
		}
	}
	slices.SortStableFunc(changes, func(a, b change) int { return cmp.Compare(a.at, b.at) })
	up := len(q.Voters)
	for i, c := range changes {
		up += c.by
		if up < q.Needed { // a repair follows, at the latest at the end of the measurement
			periods = append(periods, measure.Span{From: c.at, To: changes[i+1].at})
		}
	}
	return periods
}

// overlap returns how much of an outage lies within some periods, which are in order.
func overlap(outage measure.Span, periods []measure.Span) (length time.Duration) {
	first := sort.Search(len(periods), func(i int) bool { return periods[i].To > outage.From })
	for _, p := range periods[first:] {
		if p.From >= outage.To {
			break
		}
		length += measure.Span{From: max(p.From, outage.From), To: min(p.To, outage.To)}.Length()
	}
	return length
}

func lastsUntilRepair(r *measure.Report, outage measure.Span) bool {
	for _, node := range r.Nodes {
		next := sort.Search(len(node.Down), func(i int) bool { return node.Down[i].To > outage.From })
		if next < len(node.Down) && node.Down[next].To <= outage.To {
			return true
		}
	}
	return false
}

// Sum returns what some runs saw together.
func Sum(runs []Sample) (all Sample) {
	for _, s := range runs {
		all.Measured += s.Measured
		all.Down += s.Down
		all.Outages += s.Outages
		all.Losses += s.Losses
		all.Lost += s.Lost
		all.Squares += s.Squares
	}
	return all
}

// Risk is the long-run loss of a quorum by a fault model. The zero value means that there is none, or that it is unknown.
type Risk struct {
	Unavailability float64 `json:"unavailability"`
	Frequency      float64 `json:"frequency"` // of the losses, per second
	// HasQuorum says that the figures are those of the protocol's block diagram. Otherwise they are upper bounds.
	HasQuorum bool `json:"has_quorum,omitempty"`
	// IsExact says that the service is down whenever the diagram is, and that no other fault takes a quorum.
	IsExact bool `json:"exact,omitempty"`

	// Longest is the mean length, in seconds, that other outages may have although no run has shown one.
	Longest float64 `json:"longest,omitempty"`
	// Changes is the number of failures and repairs per second, if nothing else causes an outage. Otherwise it is 0.
	Changes float64 `json:"changes,omitempty"`
}
