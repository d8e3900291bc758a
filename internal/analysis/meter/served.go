package meter

import (
	"math"
	"time"

	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// Time returns how long clients were served, and the total time in which they could have been. For each client, the
// total is the measured time from its first request until it last waited for a response.
//
// A client stops being served when an operation is due that then fails, gets no response, or takes longer than the
// client's patience. It is served again from the first response to that operation or a later one. If there is none, the
// outage lasts until the client stops waiting. At the end of the run, an operation that has been pending for longer
// than responses normally take (see AnswersTake) also counts as an outage, however patient the client is.
func (s *Seen) Time() (served, all time.Duration) {
	later := make([]afterwards, s.nodes)
	for i := range later {
		later[i] = afterwards{answer: sim.Never}
	}
	for i := len(s.history) - 1; i >= 0; i-- {
		o, w, l := &s.history[i], s.waits[i], &later[s.history[i].Client%s.nodes]
		l.began = max(w.From, s.from)
		l.waited = max(l.waited, min(w.Until, s.end+1))
		if o.Outcome == check.OK {
			l.answer = min(l.answer, o.Return)
		}
		if w.Length() <= s.patience && (o.Outcome == check.OK || s.InFlight(i)) {
			continue
		}
		l.unserved = append(l.unserved, measure.Between(w.From, l.answer, l.waited))
	}
	for _, l := range later {
		if l.waited > 0 {
			asked := max(0, l.waited.Sub(l.began))
			if l.answer != sim.Never { // a client that never got a response was not served between its operations either
				unserved := l.unserved.Union().After(s.from).Total()
				served += max(0, asked-unserved.Duration)
			}
			all += asked
		}
	}
	return served, all
}

// AnswersTake estimates an upper bound on response time as twice the longest response time in a run. It returns the
// maximum Duration if the run has no responses.
func AnswersTake(h check.History, waits []kv.Wait) time.Duration {
	longest := time.Duration(-1)
	for i := range h {
		if h[i].Outcome == check.OK {
			longest = max(longest, waits[i].Length())
		}
	}
	if longest < 0 {
		return math.MaxInt64
	}
	return 2 * longest
}

// afterwards summarizes a client's history from a given operation on.
type afterwards struct {
	answer sim.Time // time of the first response
	waited sim.Time // when the client last waited for a response
	began  sim.Time // when the operation was due

	unserved measure.Intervals
}
