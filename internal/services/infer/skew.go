package infer

import "lightcone/internal/services/spans"

// placed is a pending call whose times come from a span on another clock.
type placed struct {
	index int
	span  *spans.Span
}

// align moves calls that were timed on other hosts into the span that made them, if they lie outside it. The calls to
// one host move together. The calls to several hosts are taken to be sequential if there is room for that.
func (w *walker) align(calls []placed, frame *spans.Span) {
	if len(calls) == 0 {
		return
	}
	first, last, sum, oneHost := w.pending[calls[0].index].start, int64(0), 0.0, true
	for _, p := range calls {
		k := &w.pending[p.index]
		first, last, sum = min(first, k.start), max(last, k.end), sum+float64(k.end-k.start)
		oneHost = oneHost && !otherClock(calls[0].span, p.span)
	}
	if first >= frame.Start && last <= frame.End() {
		return
	}
	w.skewed += len(calls)
	next := frame.Start
	for _, p := range calls {
		k := &w.pending[p.index]
		start := frame.Start
		if oneHost && last-first <= int64(frame.Duration) {
			start += k.start - first
		} else if sum <= float64(frame.Duration) {
			start = next
		}
		k.start, k.end = start, start+k.end-k.start
		next = k.end
	}
}

// otherClock reports whether two spans may have been timed by different clocks.
func otherClock(a, b *spans.Span) bool {
	if a.Instance != 0 && b.Instance != 0 {
		return a.Instance != b.Instance
	}
	return a.Service != b.Service && b.Service != 0
}
