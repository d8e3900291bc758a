package outage

import (
	"cmp"
	"slices"
	"time"

	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

const (
	// byChance is the acceptable probability that a run of a working service shows an outage.
	byChance = 1e-4
	// unlucky is the share of attempts that is assumed to fail in any case, so that it takes at least four failures.
	unlucky = 0.09
	// minSpared limits how far a fault's random loss excuses failures. A fault that spares fewer attempts than this is a cause
	// of outages, as a delay is. Without the limit, no number of failures would be evidence under a loss of 95 %.
	minSpared = 1.0 / 3
)

// BeyondTimeout returns the periods from the first request in a silence to its end, if they are longer than the timeout.
// This rule is for external programs, whose attempts are unknown, so that chance cannot be estimated.
func BeyondTimeout(h check.History, timeout time.Duration, end sim.Time) (outages []measure.Span) {
	for _, g := range Silences(h, measure.Span{To: end}, nil) {
		if g.FirstRequest != sim.Never && g.To.Sub(g.FirstRequest) > timeout {
			outages = append(outages, measure.Span{From: g.FirstRequest, To: g.To})
		}
	}
	return outages
}

// Conspicuous returns the longest silence while the clients were active, if it is far longer than the mean. It is open if
// no success follows. This rule needs no timeout, so it also finds a failover that the clients waited out.
func Conspicuous(h check.History) (longest measure.Interval, found bool) {
	const timesTheMean = 20 // random arrivals are that far apart twice in a billion
	if len(h) == 0 {
		return longest, false
	}
	var lastSuccess sim.Time
	for i := range h {
		if h[i].Outcome == check.OK {
			lastSuccess = max(lastSuccess, h[i].Return)
		}
	}
	active := measure.Span{From: h[0].Invoke, To: max(h[len(h)-1].Invoke, lastSuccess)}
	silences := Silences(h, active, nil)
	mean := active.Length() / time.Duration(len(silences)+1)
	for i, g := range silences {
		if g.Length()/timesTheMean > mean {
			silences[i].From = afterIdleTime(h, g, timesTheMean/2*mean)
		}
	}
	longest.Span = slices.MaxFunc(silences, func(a, b Silence) int { return cmp.Compare(a.Length(), b.Length()) }).Span
	longest.Open = longest.From >= lastSuccess
	successes := len(silences) - 1
	return longest, successes > timesTheMean && longest.Length()/timesTheMean > mean
}

// afterIdleTime returns the first request of a silence if no client was waiting for a while before it, and otherwise its start.
func afterIdleTime(h check.History, g Silence, while time.Duration) sim.Time {
	first := min(g.FirstRequest, g.To)
	waits := func(op check.Operation) bool {
		return op.Outcome == check.OK && op.Invoke < first && op.Return > g.From
	}
	if first.Sub(g.From) > while && !slices.ContainsFunc(h, waits) {
		return first
	}
	return g.From
}

// silenceOverMostOfRun returns the silence that takes nine tenths of the time after the warm-up, if clients waited for half
// of it.
// A closed loop issues few operations during an outage, so its share of successes can hide a long one.
func (s *Service) silenceOverMostOfRun() (_ measure.Span, found bool) {
	run := measure.Span{From: s.From, To: s.End}
	tenth := run.Length() / 10
	// Nearly every run has a success that rules such a silence out, and so need not sort its successes.
	for i := range s.History {
		if op := &s.History[i]; op.Outcome == check.OK && op.Return.Sub(run.From) > 2*tenth && run.To.Sub(op.Return) > 2*tenth {
			return measure.Span{}, false
		}
	}
	for _, g := range Silences(s.History, run, nil) {
		if g.Length() >= 9*tenth {
			return g.Span, s.waitedIn(g.Span) >= g.Length()/2
		}
	}
	return measure.Span{}, false
}

// IsAlmostNothing reports whether the successes are at most a tenth of the operations. A few operations show nothing.
func IsAlmostNothing(successes, operations int) bool {
	const fewestOperations = 10
	return operations >= fewestOperations && 10*successes <= operations
}
