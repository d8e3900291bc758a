// Package quorumloss tells when sampled availability leaves out the loss of a quorum.
//
// At real failure rates, runs see many failovers of a second each, and no loss of a quorum, which lasts for hours and
// may be most of the downtime. Their confidence interval is then narrow, and far from the truth. [SampleOf] counts what
// a run saw, and [Risk.Gap] compares the sum over some runs with what the fault model allows.
//
// A protocol without a block diagram, such as primary-backup, has a risk only if every server can crash. If some server never
// crashes, the service might never have to wait for a repair.
package quorumloss

import (
	"fmt"
	"slices"
	"sort"
	"strconv"
	"time"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/readable"
	"lightcone/sim/measure"
)

// Sample is what one or more runs saw. Times are in seconds.
type Sample struct {
	Measured float64 `json:"measured"`
	Down     float64 `json:"down"`
	Outages  int     `json:"outages"`
	Losses   int     `json:"losses"` // the outages in which too few servers were up
	Lost     float64 `json:"lost"`   // their part of Down
}

// SampleOf returns what a run saw.
func SampleOf(r *measure.Report) Sample {
	s := Sample{Measured: r.Length().Seconds(), Down: r.Down().Seconds(), Outages: len(r.Outages)}
	for i := range r.Outages {
		if lost := timeLost(r, &r.Outages[i]); lost > 0 {
			s.Losses++
			s.Lost += lost.Seconds()
		}
	}
	return s
}

// timeLost returns the part of an outage in which too few servers were up.
func timeLost(r *measure.Report, o *measure.Outage) (lost time.Duration) {
	for _, part := range o.Parts {
		if part.Term == measure.Quorum || part.Term == measure.Correlation {
			lost += part.Length()
		}
	}
	if len(o.Parts) > 0 {
		return lost
	}
	// Only the outages of a protocol with a majority have causes. Any other loss shows by lasting until a repair.
	for _, node := range r.Nodes {
		next := sort.Search(len(node.Down), func(i int) bool { return node.Down[i].To > o.From })
		if next < len(node.Down) && node.Down[next].To <= o.To {
			return o.Length()
		}
	}
	return 0
}

// Add adds the sample of another run.
func (s *Sample) Add(other Sample) {
	s.Measured += other.Measured
	s.Down += other.Down
	s.Outages += other.Outages
	s.Losses += other.Losses
	s.Lost += other.Lost
}

// Risk is the long-run loss of a quorum by a fault model. The zero value means that there is none, or that it is unknown.
type Risk struct {
	Unavailability float64
	Apart          float64 // the mean time between two losses, in seconds
	IsExact        bool    // otherwise Unavailability is only an upper bound, and Apart means nothing
	HasOtherFaults bool    // the scenario also has faults that are no random crashes, and their outages are measured
}

const (
	// negligible is the share of the measured downtime that losses may add without a note. It is about the precision of a
	// good sweep.
	negligible = 0.05
	// enoughLosses is also the number of outages from which a run has a confidence interval.
	enoughLosses = 10
	// minShare is how much of their expected time the losses must have taken. Ten losses of one kind hardly ever fall
	// below it, but many short ones do if the runs have missed a rare and long kind.
	minShare = 0.2
)

// Gap says that some runs saw too little of the loss of a quorum. Its JSON keys are stable, and so is its name, since it is the
// type of a released field.
type Gap struct {
	Point  string `json:"point"`  // in a sweep
	Losses int    `json:"losses"` // in all runs
	// Diagram is the unavailability by the block diagram. It is nil if the protocol has none.
	Diagram *float64 `json:"diagram"`

	risk Risk
}

// Gap returns what a sample has missed, or nil if its metrics can be trusted.
func (r Risk) Gap(s Sample) *Gap {
	expected := r.Unavailability * s.Measured
	if expected <= negligible*s.Down {
		return nil
	}
	// If every outage is a loss, no failovers narrow the confidence interval, so it already shows how few there were.
	isCounted := s.Losses >= enoughLosses || s.Losses > 0 && s.Losses == s.Outages
	isTypical := !r.IsExact || s.Lost >= minShare*expected
	if isCounted && isTypical {
		return nil
	}
	g := &Gap{Losses: s.Losses, risk: r}
	if r.IsExact {
		g.Diagram = &r.Unavailability
	}
	return g
}

// The metrics that the loss of a quorum lowers, and those that it raises.
var (
	lowered = []string{metrics.ByTime, metrics.ByProbes, metrics.ByRequest, metrics.ByOperation, metrics.Nines, metrics.MTTF}
	raised  = []string{metrics.Unavailability, metrics.Outages, metrics.Longest, metrics.MTTR,
		"downtime by " + measure.Quorum.String(), "downtime by " + measure.Correlation.String()}
)

// Affects reports whether the loss of a quorum changes a metric.
func Affects(metric string) bool {
	return slices.Contains(lowered, metric) || slices.Contains(raised, metric)
}

// IsWorse reports whether a measured value is worse than an expected one, so that more losses cannot close the difference.
func IsWorse(metric string, measured, expected float64) bool {
	if slices.Contains(lowered, metric) {
		return measured < expected
	}
	return measured > expected
}

// Note describes the gap. The subject is "the run" or "the runs". where is empty, or names points after a space.
func (g *Gap) Note(subject, where string) caveats.Note {
	seen := "never lost a quorum"
	switch {
	case g.Diagram == nil && g.Losses == 0:
		seen = "had no outage that lasted until a repair"
	case g.Diagram == nil:
		seen = "had only " + prose.Count(g.Losses, "outage") + " that lasted until a repair"
	case g.Losses >= enoughLosses:
		seen = "lost a quorum for far less time than expected"
	case g.Losses > 0:
		seen = "lost a quorum only " + prose.Count(g.Losses, "time")
	}
	covers := "covers only failovers"
	if g.Losses > 0 {
		covers = "is reliable only for failovers"
	}
	if g.risk.HasOtherFaults {
		covers += " and the other faults"
	}
	note := caveats.New(caveats.Untested, fmt.Sprintf("availability by time %s%s: %s %s", covers, where, subject, seen))
	return note.About(caveats.OnlyFailovers)
}

// Size says how much downtime the gap stands for.
func (g *Gap) Size() string {
	if g.Diagram == nil {
		return "the faults can take down every server"
	}
	const year = 365 * 24 * time.Hour
	value := strconv.FormatFloat(readable.Round(*g.Diagram, 3), 'g', -1, 64)
	apart := timeText(g.risk.Apart)
	if years := g.risk.Apart / year.Seconds(); years >= 1 {
		apart = fmt.Sprintf("%v years", readable.Round(years, 3))
	}
	return fmt.Sprintf("by the block diagram, a quorum is lost once in %s, for an unavailability of %s (%s a year)",
		apart, value, timeText(*g.Diagram*year.Seconds()))
}

func timeText(seconds float64) string {
	unit, scale := readable.TimeUnit("s", seconds)
	return fmt.Sprintf("%v %s", readable.Round(seconds*scale, 3), unit)
}
