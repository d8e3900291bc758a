package measure

import "time"

const (
	// earlyShare is the part of the measured period in which an interval must begin to count fully in a [Sample].
	earlyShare = 0.75
	// lateWeight is the weight of the later intervals. It is so small that they matter only if no run has others.
	lateWeight = 1e-9
)

// Sample holds the sums that runs with recurring faults pool, to estimate the mean length of an interval as Seconds/Ended.
type Sample struct {
	Seconds float64
	Ended   float64
	Stuck   bool // an interval that began early was still open at the end
}

// Sample selects the intervals by when they began, so that long ones are as likely to count as short ones. The pooled
// estimate converges for any lengths of up to a quarter of the run, and for exponential lengths of any mean. Counting all
// complete intervals would miss the long ones, and dividing the whole time by their number would overestimate the mean.
func (list Intervals) Sample(measured Span) Sample {
	cutoff := measured.From.Add(time.Duration(earlyShare * float64(measured.Length())))
	var s Sample
	for _, i := range list {
		late := i.From > cutoff
		s.Stuck = s.Stuck || i.Open && !late
		if i.Begun || i.Open && late {
			continue
		}
		weight := 1.0
		if late {
			weight = lateWeight
		}
		s.Seconds += float64(weight * i.Length().Seconds())
		if !i.Open {
			s.Ended += weight
		}
	}
	return s
}
