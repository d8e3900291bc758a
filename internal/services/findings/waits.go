package findings

import (
	"math"
	"time"

	"lightcone/internal/services/model"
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

// waitsOfUsers returns the waits of the operations that have ended, and of the pending ones that count as unanswered.
// waiting holds the ages of the pending ones, of which overdue have outlasted the timeout of an attempt.
//
// It follows meter.Seen. All pending operations are unanswered if they were followed in vain, or are part of a growing
// backlog. In a run that could not go on, those that have waited twice as long as the slowest response are unanswered.
func waitsOfUsers(r *services.Record, users *services.UserCounts, waiting *services.Histogram, overdue int) *waits {
	w := waitsOf(users)
	switch {
	case r.Followed != nil || r.Backlogged():
		w.overdue = waiting.N
	case users.Good.N > 0:
		w.overdue = waiting.N - int(waiting.Within(2*users.Good.Quantile(1)))
	default: // there is no response to compare with
		w.overdue = overdue
	}
	var d time.Duration
	for i := range w.overdue {
		if i%(w.overdue/1000+1) == 0 || i == w.overdue-1 { // the operations in between reuse the previous, shorter wait
			d = waiting.Quantile((float64(waiting.N-w.overdue+i) + 0.5) / float64(waiting.N))
		}
		w.Add(d)
		w.least, w.unanswered = min(w.least, d), w.unanswered+1
	}
	return w
}

// sumOfEntries adds up the outcomes of some entries. It also returns the ages of the operations that never ended.
func sumOfEntries(entries []services.EntryCounts) (*services.UserCounts, *services.Histogram) {
	var parts []period
	var waiting services.Histogram
	for i := range entries {
		parts = append(parts, period{Users: entries[i].UserCounts})
		waiting.Merge(&entries[i].Waiting)
	}
	sum := services.Sum(parts)
	return &sum.Users, &waiting
}

// outcomes returns the outcomes of the operations of a period. For the whole measurement, those may be known beyond its
// end. A part of it has the operations that ended in it, and serves only to estimate errors.
func (r *run) outcomes(p *period) *services.UserCounts {
	if p == &r.total {
		return r.users
	}
	return &p.Users
}

// samples returns the users' latencies as a histogram that a sweep can merge across runs.
func (w *waits) samples() *measure.Samples {
	return &measure.Samples{Histogram: w.Histogram, Censored: w.unanswered, Least: w.least}
}
