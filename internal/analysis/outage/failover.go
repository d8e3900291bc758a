package outage

import (
	"slices"
	"sort"

	"lightcone/sim/measure"
)

// failovers returns the silences that begin with a fault or a repair, and in which an attempt fails. They stand in for the outages
// of a store that does not say when it can serve. The fault explains them, so they need not outlast the clients' patience.
func (h *History) failovers(w *Watch, r *measure.Report) (outages []Stall) {
	var found measure.Intervals
	for _, isWrite := range []bool{false, true} {
		k := h.ofKind(isWrite, w.group(nil), r)
		for _, g := range k.gaps() {
			if len(g.failures) == 0 {
				continue
			}
			first := g.failures[0]
			// A response that was in flight can still arrive after the fault.
			next := 1 + sort.Search(len(w.conditions)-1, func(i int) bool { return w.conditions[i+1].from.Add(h.RoundTrip) >= g.From })
			if next < len(w.conditions) && w.conditions[next].from < first.To {
				from := max(g.From, first.From, w.conditions[next].from)
				found = append(found, k.upIn(measure.Span{From: from, To: g.To})...)
			}
		}
	}
	for _, i := range found.Union() {
		outages = append(outages, Stall{Interval: i})
	}
	return slices.DeleteFunc(outages, h.IsStartup)
}
