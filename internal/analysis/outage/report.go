package outage

import (
	"slices"
	"sort"
	"time"

	"lightcone/sim/measure"
)

// addTo adds stalls to the outages of a report. A stall and an outage that touch become one outage with several parts.
func (w *Watch) addTo(r *measure.Report, stalls []Stall, patience time.Duration) {
	if len(stalls) == 0 {
		return
	}
	all := r.Outages
	for _, s := range stalls {
		o := measure.Outage{Span: s.Span, Begun: s.Begun, Open: s.Open, Parts: []measure.Part{{Span: s.Span, Term: measure.Stall}}}
		for _, f := range w.during(onset(s.Span, patience)) {
			o.Blame = append(o.Blame, f.Fault)
		}
		all = append(all, o)
	}
	sort.SliceStable(all, func(i, j int) bool { return all[i].From < all[j].From })

	r.Outages = nil
	for _, o := range all {
		n := len(r.Outages)
		if n == 0 || r.Outages[n-1].To < o.From {
			r.Outages = append(r.Outages, o)
			continue
		}
		last := &r.Outages[n-1]
		last.Parts = slices.Concat(partsOf(last), partsOf(&o))
		last.To = o.To
		last.Open = o.Open
	}
}

// onset returns the start of a stall. Its first operation may have been sent before the fault began.
func onset(s measure.Span, patience time.Duration) measure.Span {
	return measure.Span{From: s.From, To: min(s.To, s.From.Add(patience))}
}

func partsOf(o *measure.Outage) []measure.Part {
	if o.Parts == nil {
		return []measure.Part{{Span: o.Span, Term: measure.Unaccounted}}
	}
	return o.Parts
}
