package notes

import (
	"slices"
	"sort"
	"time"

	"lightcone/internal/analysis/caveats"
	"lightcone/sim"
	"lightcone/sim/brief"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// Discrepancy finds the settings of the clients that keep the share of successful operations far below the share of time in which
// the service could serve.
type Discrepancy struct {
	Clients
	Report            *measure.Report // nil if the outages are unknown
	ByTime, Succeeded float64
	Served            float64 // the uptime seen by clients, which in a closed loop shows more of the failures

	Retries       bool // the clients retry after a timeout
	Outlasted     bool // but their deadline comes first
	RetriesWrites bool // they may also retry a write
	Disturbed     bool // the run has faults or message loss
	Queues        bool // a limited capacity can delay the responses
	HeldBack      bool // a timing model adds delays, without which the timeout would be long enough
}

// largeGap is the least difference between the two shares that gets an explanation.
const largeGap = 0.05

// Caveats returns a warning on such a setting, or nothing.
func (d Discrepancy) Caveats() []caveats.Note {
	if d.Succeeded < 1-largeGap && !d.Queues && !d.Disturbed && !d.HeldBack {
		if typical := d.medianSuccess(); typical > d.Timeout {
			return []caveats.Note{caveats.New(caveats.Setup, "the clients' timeout is too short").About(caveats.OnlyWorse).
				Detail(": an operation takes %v, and they wait for %v; raise clients.timeout", brief.Time(typical), d.Timeout)}
		}
	}
	hasFewerSuccesses := d.Succeeded < d.ByTime-largeGap
	hasLessUptime := d.Served < d.ByTime-largeGap && !d.Retries
	if d.Report != nil && d.Disturbed && (hasFewerSuccesses || hasLessUptime) {
		return d.missingRetries()
	}
	return nil
}

// medianSuccess returns the median latency of the successful operations, or 0 if there are none.
func (c Clients) medianSuccess() time.Duration {
	var latencies []time.Duration
	for i, w := range c.Waits {
		if op := &c.History[i]; op.Outcome == check.OK && op.Invoke >= c.From {
			latencies = append(latencies, w.Length())
		}
	}
	if len(latencies) == 0 {
		return 0
	}
	slices.Sort(latencies)
	return latencies[len(latencies)/2]
}

// outageAt returns the outage in which a time lies, or nil.
func (d Discrepancy) outageAt(t sim.Time) *measure.Outage {
	outages := d.Report.Outages
	i := sort.Search(len(outages), func(i int) bool { return outages[i].To > t })
	if i == len(outages) || outages[i].From > t {
		return nil
	}
	return &outages[i]
}

// missingRetries returns a warning if retries could have saved operations that failed outside of the outages.
func (d Discrepancy) missingRetries() []caveats.Note {
	var failed, early, writes int
	for i, w := range d.Waits {
		op := &d.History[i]
		if op.Outcome == check.OK || w.Until > d.End || op.Invoke < d.From || d.outageAt(op.Invoke) != nil {
			continue
		}
		failed++
		if op.Invoke < d.Report.From {
			early++
		}
		if op.Op.Kind.Writes() {
			writes++
		}
	}
	neverRetry := caveats.New(caveats.Setup, "clients never retry").About(caveats.OnlyWorse)
	switch {
	case failed == early: // no retry helps before the service first comes up
	case !d.Retries:
		return []caveats.Note{
			neverRetry.More(", so operations failed or timed out even while the service could serve; set clients.retry, or write clients: 3")}
	case d.Outlasted:
		return []caveats.Note{neverRetry.More(", since clients.deadline is no longer than clients.timeout")}
	case 2*early <= failed && !d.RetriesWrites && 10*writes >= 9*failed:
		return []caveats.Note{caveats.New(caveats.Setup, "clients do not retry writes").About(caveats.OnlyWorse).
			More(": without clients.tokens or clients.repeat, one lost message fails a write")}
	}
	return nil
}
