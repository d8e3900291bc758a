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

// Discrepancy holds what explains a difference between the share of time in which a service could serve, and the share of its
// clients' operations that succeeded.
type Discrepancy struct {
	Clients
	Report            *measure.Report // nil if the outages are unknown
	ByTime, Succeeded float64
	Served            float64 // the uptime seen by clients, which in a closed loop shows more of the failures

	Retries       bool // the clients retry after a timeout
	Outlasted     bool // but their deadline comes first
	RetriesWrites bool // they may also retry a write
	Disturbed     bool // the run has faults or message loss
	Closed        bool // each client waits for a response before it sends again
	Queues        bool // a limited capacity can delay the responses
	HeldBack      bool // a timing model adds delays, without which the timeout would be long enough
	NamesSite     bool // another note names a site whose clients got nothing
}

// largeGap is the least difference between the two shares that gets an explanation.
const largeGap = 0.05

// Caveats returns the reason for a large difference, or nothing.
func (d Discrepancy) Caveats() []caveats.Note {
	if d.Succeeded < 1-largeGap && !d.Queues && !d.Disturbed && !d.HeldBack {
		if typical := d.medianSuccess(); typical > d.Timeout {
			return []caveats.Note{caveats.New(caveats.Setup, "the clients' timeout is too short").About(caveats.OnlyWorse).
				Detail(": an operation takes %v, and they wait for %v; raise clients.timeout", brief.Time(typical), d.Timeout)}
		}
	}
	switch {
	case d.Report == nil:
		return nil
	case d.Succeeded < d.ByTime-largeGap, d.Served < d.ByTime-largeGap && d.Disturbed && !d.Retries:
		return d.whyLess()
	case d.Succeeded > d.ByTime+largeGap:
		return []caveats.Note{caveats.New(caveats.Gap, d.gotMore()).More(": " + d.whyMore())}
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

// whyLess names the cause of most failures outside of the outages, if there are any.
func (d Discrepancy) whyLess() []caveats.Note {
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
	gotLess := caveats.New(caveats.Gap, "operations failed while the service could serve")
	var note caveats.Note
	switch {
	case failed == 0 && d.Succeeded >= d.ByTime-largeGap:
		return nil
	case failed == 0:
		note = gotLess.More(": they were still pending at the end")
	case d.Disturbed && !d.Retries && failed > early:
		note = neverRetry.More(", so operations failed even while the service could serve; set clients.retry, or write clients: 3")
	case d.Disturbed && d.Outlasted && failed > early:
		note = neverRetry.More(", since clients.deadline is no longer than clients.timeout")
	case 2*early > failed:
		note = gotLess.More(": the clients began before it first came up; clients.start delays them")
	case d.Disturbed && !d.RetriesWrites && 10*writes >= 9*failed:
		note = caveats.New(caveats.Setup, "clients do not retry writes").About(caveats.OnlyWorse).
			More(": without clients.tokens or clients.repeat, one lost message fails a write")
	case d.NamesSite:
		return nil
	case d.Disturbed:
		note = gotLess.More(": messages were lost or slow, or went to servers that were down or cut off")
	case d.HeldBack:
		note = gotLess.More(": network.timing held their messages back")
	default:
		note = gotLess.More(": responses came too late, or requests were rejected")
	}
	return []caveats.Note{note}
}

// gotMore says that the clients fared better than the outages suggest, which need not mean that they fared well.
func (d Discrepancy) gotMore() string {
	const few = 0.1
	if 1-d.Succeeded <= few {
		return "few operations failed despite the outages"
	}
	return "more operations succeeded than the outages suggest"
}

// whyMore says why operations did not fail in the outages.
func (d Discrepancy) whyMore() string {
	var all, during, servedDuring float64
	for i := range d.History {
		op := &d.History[i]
		if op.Invoke < d.Report.From {
			continue
		}
		all++
		if outage := d.outageAt(op.Invoke); outage != nil {
			during++
			if op.Outcome == check.OK && op.Return < outage.To {
				servedDuring++
			}
		}
	}
	switch {
	case d.Closed && during < all*d.Report.Unavailability()/2:
		return "clients sent few requests meanwhile, as in a closed loop"
	case servedDuring > during/4:
		return "an outage counts as soon as one kind of operation or one key is unavailable"
	}
	if during == 0 {
		return "no operation began during one"
	}
	if last := d.Report.Outages[len(d.Report.Outages)-1]; last.Open {
		return "the run ends in an outage, and the pending operations could succeed after it"
	}
	return "clients waited or retried until they were over"
}
