package programs

import (
	"slices"
	"time"

	"lightcone/internal/stats"
	"lightcone/models/fault"
	"lightcone/sim"
)

// This file tells a crash loop from the restarts of a server that has exited because of a fault, or while it was starting.

const (
	fewestInLoop = 3  // exits that no fault explains
	manyExits    = 50 // such exits make a run undecided, even if they have stopped
	quietGaps    = 3  // a loop is over once the server has stayed up for this many of its usual gaps between exits

	aftermath = 2 * time.Second // for how long a fault that has ended still explains an exit
)

func withAftermath(faulty fault.Spans) (spans []fault.Span) {
	for _, s := range faulty {
		spans = append(spans, fault.Span{From: s.From, To: s.To.Add(aftermath)})
	}
	return spans
}

func covers(spans []fault.Span, at sim.Time) bool {
	return slices.ContainsFunc(spans, func(s fault.Span) bool { return s.From <= at && at <= s.To })
}

// outside returns the times that no span covers.
func outside(times []sim.Time, spans []fault.Span) []sim.Time {
	return slices.DeleteFunc(slices.Clone(times), func(at sim.Time) bool { return covers(spans, at) })
}

// isLooping reports whether a server's exits go on until the end of a run, and began or went on without a fault.
func isLooping(exits []sim.Time, end sim.Time, excused []fault.Span) bool {
	return len(outside(finalStreak(exits, end), excused)) >= fewestInLoop
}

// finalStreak returns the exits that lead up to the end of a run without a quiet time.
func finalStreak(exits []sim.Time, end sim.Time) []sim.Time {
	if len(exits) < fewestInLoop {
		return nil
	}
	var gaps []sim.Time
	for i := 1; i < len(exits); i++ {
		gaps = append(gaps, exits[i]-exits[i-1])
	}
	slices.Sort(gaps)
	quiet := quietGaps * stats.Quantile(gaps, 0.5)

	first := len(exits)
	for next := end; first > 0 && next-exits[first-1] <= quiet; next = exits[first] {
		first--
	}
	return exits[first:]
}
