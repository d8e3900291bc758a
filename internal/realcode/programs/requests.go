package programs

import (
	"time"

	"lightcone/internal/analysis/outage"
	hosted "lightcone/internal/host/program"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// waitsOf returns how long the client waited for each operation of a run. A client that reports no outcome is assumed to
// give up after the timeout. exited reports whether a client was gone at the end.
func waitsOf(h check.History, errs map[int]hosted.Error, timeout time.Duration, end sim.Time, exited func(client int) bool) []kv.Wait {
	waits := make([]kv.Wait, len(h))
	for i, op := range h {
		w := kv.Wait{From: op.Invoke, Until: op.Return}
		if err, ended := errs[i]; ended {
			w.Until = err.At
			w.Answered = op.Outcome == check.Unknown
		} else if op.Return == sim.Never {
			deadline := op.Invoke.Add(timeout)
			w.Until = min(deadline, end)
			w.UnderWay = deadline > end && !exited(op.Client)
		}
		waits[i] = w
	}
	return waits
}

// setOutages replaces the outages of a report with those of a history. As for a protocol, the measurement starts no earlier
// than the first success or the first fault.
func setOutages(r *measure.Report, h check.History, timeout time.Duration, firstFault sim.Time) {
	start := firstFault
	for _, op := range h {
		if op.Outcome == check.OK {
			start = min(start, op.Return)
		}
	}
	if len(h) == 0 { // nothing was measured
		start = r.To
	}
	if start != sim.Never {
		r.From = min(max(r.From, start), r.To)
		r.Transient.To = r.From
	}
	var down measure.Intervals
	for _, span := range outage.BeyondTimeout(h, timeout, r.To) {
		down = append(down, measure.Interval{Span: span, Open: span.To == r.To})
	}
	r.SetOutages(down)
	r.Degradations = nil // the history shows their effect
}
