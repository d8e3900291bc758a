package insight

import (
	"math"
	"slices"
	"time"

	"lightcone/protocols/services"
	"lightcone/sim/measure"
)

const forever = time.Duration(math.MaxInt64)

// waits holds how long users waited, for operations that ended and for those that are overdue.
type waits struct {
	services.Histogram
	least      time.Duration // the shortest unanswered wait, or forever
	unanswered int           // number of unanswered waits
	overdue    int           // operations in flight at the end that count against availability
}

func waitsOf(users *services.UserCounts) *waits {
	w := &waits{least: forever, unanswered: users.GaveUp}
	w.Merge(&users.Latency)
	if users.GaveUp > 0 {
		w.least = users.Patience
	}
	return w
}

// quantile returns the p-quantile and whether it is only a lower bound. Waits that timed out all have the same length,
// but the histogram spreads them across a bucket; quantile corrects for that.
func (w *waits) quantile(p float64) (d time.Duration, above bool) {
	d = w.Quantile(p)
	if p*float64(w.N) > float64(w.N-w.unanswered) {
		d = max(d, w.least)
	}
	return d, d >= w.least
}

// waitsOfUsers returns the users' waits, counting pending operations as meter.Seen does. If the run ends with a
// backlog, all pending operations count as unanswered. Otherwise, a pending operation counts as unanswered if it has
// outlasted an attempt or is lost. It is lost if it has waited twice as long as the slowest response and no queue that
// is still being served explains the wait.
func waitsOfUsers(r *services.Record, users *services.UserCounts) *waits {
	call := &r.System.Users.Call
	w := waitsOf(users)
	w.overdue = r.Overdue
	late := r.Overdue
	if users.Ended.Good() > 0 {
		slowest := w.Quantile(1)
		if old := r.Waiting.N - int(r.Waiting.Within(2*slowest)); old > late {
			late = max(late, old-queuedAtEnd(r, slowest))
		}
	}
	if call.Retry == nil || call.Timeout == 0 {
		w.overdue = late
	}
	if backlogged(r) {
		late, w.overdue = r.Waiting.N, r.Waiting.N
	}
	var d time.Duration
	for i := range late {
		if i%(late/1000+1) == 0 || i == late-1 { // the operations in between reuse the previous, shorter wait
			d = r.Waiting.Quantile((float64(r.Waiting.N-late+i) + 0.5) / float64(r.Waiting.N))
		}
		w.Add(d)
		w.least, w.unanswered = min(w.least, d), w.unanswered+1
	}
	return w
}

// backlogged reports whether the run ends with a backlog of the users' operations.
func backlogged(r *services.Record) bool {
	if r.Waiting.N < measure.MinBacklog {
		return false
	}
	flow := make([]measure.Flow, len(r.Periods)+1)
	for i := range r.Periods {
		p := &r.Periods[i]
		flow[i+1] = measure.Flow{At: p.To, Arrived: flow[i].Arrived + p.Users.Asked, Ended: flow[i].Ended + p.Users.Ended.All()}
	}
	return measure.Backlogged(flow)
}

// queuedAtEnd returns the number of requests that were queued in the last period. It counts only services that served a
// request within the given time before the end of the run.
func queuedAtEnd(r *services.Record, within time.Duration) (n int) {
	last := &r.Periods[len(r.Periods)-1]
	for s := range last.Services {
		if slices.ContainsFunc(r.Periods, func(p services.Period) bool { return last.To.Sub(p.To) <= within && p.Services[s].Served > 0 }) {
			n += last.Services[s].Longest
		}
	}
	return n
}

// samples returns the users' latencies as a histogram that a sweep can merge across runs.
func (w *waits) samples() *measure.Samples {
	return &measure.Samples{Histogram: w.Histogram, Censored: w.unanswered, Least: w.least}
}
