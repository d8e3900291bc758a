package outage

import (
	"math"
	"slices"
	"sort"

	"lightcone/sim/measure"
)

// interlude is the time between two outages that lie in one silence. By its state, the service was up.
type interlude struct {
	measure.Span
	failures []attempt // those that overlap it
}

// falseRecoveries returns the times between two outages of a report in which the clients kept trying and got nothing, as when
// a leader is deposed before it completes an operation. To the clients, the two outages are one.
func (h *History) falseRecoveries(w *Watch, r *measure.Report) (stalls []Stall) {
	if len(r.Outages) < 2 {
		return nil
	}
	var all measure.Intervals
	for _, isWrite := range []bool{false, true} {
		k := &kind{History: h, report: r, clients: w.group(nil), isWrite: isWrite}
		for _, i := range k.interludes() {
			if k.wasTriedInVain(i) {
				all = append(all, measure.Interval{Span: i.Span})
			}
		}
	}
	for _, i := range all.Union() {
		stalls = append(stalls, Stall{Interval: i})
	}
	return stalls
}

// interludes returns the interludes of the silences that outlast the clients' patience, in time order.
func (k *kind) interludes() (list []interlude) {
	silences := Silences(k.Operations, k.report.Span, k.has)
	outages := k.report.Outages
	for i := 1; i < len(outages); i++ {
		up := measure.Span{From: outages[i-1].To, To: outages[i].From}
		g := silences[sort.Search(len(silences), func(i int) bool { return silences[i].To >= up.To })]
		if up.Length() > 0 && g.From <= up.From && g.Length() > k.patience() {
			list = append(list, interlude{Span: up})
		}
	}
	if list == nil {
		return nil
	}
	for _, a := range k.attempts() {
		first := sort.Search(len(list), func(i int) bool { return list[i].To > a.From })
		for i := first; i < len(list) && list[i].From < a.To; i++ {
			list[i].failures = append(list[i].failures, a)
		}
	}
	return list
}

// wasTriedInVain reports whether the clients contradict the claim that the service was up in an interlude.
func (k *kind) wasTriedInVain(i interlude) bool {
	// Requests that were lost in the first outage say nothing about the interlude, unless no operation could have fit into it.
	wasTried := slices.ContainsFunc(i.failures, func(a attempt) bool { return a.From >= i.From })
	if !wasTried && i.Length() > maxRoundTrips*k.RoundTrip {
		return false
	}

	var waiting measure.Intervals
	evidence := 0.0
	for _, a := range i.failures {
		waiting = append(waiting, measure.Interval{Span: a.Span})
		evidence -= math.Log(a.fails)
	}
	idleSince := i.From
	for _, w := range waiting.Union() {
		if w.From.Sub(idleSince) > k.patience() {
			return false
		}
		idleSince = w.To
	}
	return i.To.Sub(idleSince) <= k.patience() && evidence >= -math.Log(byChance)
}
