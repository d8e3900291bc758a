package outage

import (
	"cmp"
	"slices"
	"time"

	"lightcone/internal/setup/layout"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// LongestUnanswered returns the longest time in the measured period during which some write was waiting and no write succeeded,
// or the same for reads. It asks neither the protocol nor the clients' patience. The clients of a site that is cut off do not count.
func (r *Record) LongestUnanswered(places layout.Layout) time.Duration {
	if r.Report == nil || len(r.Clients.Waits) == 0 {
		return 0
	}
	return max(r.longestUnanswered(false, places), r.longestUnanswered(true, places))
}

func (r *Record) longestUnanswered(ofWrites bool, places layout.Layout) (longest time.Duration) {
	h := &r.Clients
	hasSites := r.watch != nil && len(places.ClientSites()) > 1
	var waits []measure.Span
	var successes []sim.Time
	for i := range h.Operations {
		op := &h.Operations[i]
		wait := measure.Span{From: h.Waits[i].From, To: h.Waits[i].Until}
		isCutOff := func(at sim.Time) bool { return hasSites && r.watch.isCutOff(places.SiteOf(h.nodeOf(op)), places, at) }
		if isWrite(op) != ofWrites || isCutOff(wait.From) || isCutOff(wait.To) || isCutOff(wait.From.Add(wait.Length()/2)) {
			continue
		}
		waits = append(waits, wait)
		if op.Outcome == check.OK {
			successes = append(successes, wait.To)
		}
	}
	slices.Sort(successes)
	slices.SortFunc(waits, func(a, b measure.Span) int { return cmp.Compare(a.From, b.From) })

	start := r.Report.From
	if len(successes) > 0 && h.IsStartup(Stall{Interval: measure.Interval{Span: measure.Span{From: start, To: successes[0]}}}) {
		start = max(start, successes[0])
	}
	for _, busy := range joinedSpans(waits) {
		from := max(busy.From, start)
		for len(successes) > 0 && successes[0] <= busy.To {
			longest = max(longest, successes[0].Sub(from))
			from = max(from, successes[0])
			successes = successes[1:]
		}
		longest = max(longest, busy.To.Sub(from))
	}
	return longest
}

// joinedSpans merges the spans that overlap or touch. They must be in the order of their starts.
func joinedSpans(spans []measure.Span) (joined []measure.Span) {
	for _, s := range spans {
		if last := len(joined) - 1; last >= 0 && s.From <= joined[last].To {
			joined[last].To = max(joined[last].To, s.To)
		} else {
			joined = append(joined, s)
		}
	}
	return joined
}
