package notes

import (
	"math"
	"slices"
	"sort"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/text/prose"
	"lightcone/protocols/meter"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// LateStart returns a note if availability leaves out a start that outlasted the warm-up, or a tenth of the run.
func LateStart(r *measure.Report, warmUp sim.Time) []caveats.Note {
	if r.From <= warmUp || warmUp == 0 && r.From <= r.To/10 {
		return nil
	}
	const kind = "availability by time leaves out the time until the service first came up or had a fault"
	return []caveats.Note{caveats.New(caveats.Ordinary, kind).Detail(", at %v", r.From.Sub(0).Round(time.Millisecond))}
}

// Omissions returns a note if availability by time may have missed downtime, or if the clients saw something else. lossy
// says that the network loses messages even without faults.
func (c Clients) Omissions(r *measure.Report, lossy bool, metrics []result.Measure) []caveats.Note {
	left := r.Degradations
	if lossy {
		left = append([]string{"the network's message loss"}, left...)
	}
	metric, seen := seenByClients(metrics)
	excess := 1 - r.Unavailability() - seen
	differs := math.Abs(excess) > c.tolerance(r)
	var kind string
	switch {
	case len(left) > 0:
		kind = "availability by time leaves out " + prose.And(left)
		if math.IsNaN(seen) {
			kind += ", since a run without clients cannot see stalls"
		} else if len(c.Waits) > 0 {
			kind += ", except in stalls"
		}
	case differs && excess > 0:
		kind = "availability by time leaves out overload, slow responses, catching up, and clients that use the wrong server"
	case differs && PartialOutages(r, metrics) == nil:
		kind = "availability by time counts " + c.unnoticed(r)
	default:
		return nil
	}
	if math.IsNaN(seen) {
		return []caveats.Note{caveats.New(caveats.Ordinary, kind).More("; add clients to measure the uptime that they see")}
	}
	if metric == meter.ServedName { // only --verbose prints that metric
		return []caveats.Note{caveats.New(caveats.Routine, kind).More("; see the uptime seen by clients")}
	}
	return []caveats.Note{caveats.New(caveats.Ordinary, kind).More("; see the share of operations that succeeded")}
}

// unnoticed describes the downtime that clients did not notice, by the reason that covers most of it.
func (c Clients) unnoticed(r *measure.Report) string {
	if len(c.Waits) == 0 { // a system of services keeps no history
		return "every outage in full, even if requests waited it out or did not need what was down"
	}
	waits := make([]measure.Intervals, len(r.Outages)) // by outage: the waits that outlasted it or began before it
	served := make([]bool, len(r.Outages))             // by outage: some operation began and succeeded within it
	for i, w := range c.Waits {
		failed := c.History[i].Outcome != check.OK && !w.UnderWay
		if failed || w.Length() > c.Timeout {
			continue
		}
		first := sort.Search(len(r.Outages), func(k int) bool { return r.Outages[k].To > w.From })
		for k := first; k < len(r.Outages) && r.Outages[k].From < w.Until; k++ {
			o := r.Outages[k].Span
			served[k] = served[k] || o.From < w.From && w.Until < o.To
			waits[k] = append(waits[k], measure.Interval{Span: measure.Span{From: max(w.From, o.From), To: min(w.Until, o.To)}})
		}
	}
	var partial, waited, idle time.Duration
	for k := range r.Outages {
		length := r.Outages[k].Length()
		if served[k] {
			partial += length
			continue
		}
		waiting := waits[k].Union().Total().Duration
		waited += waiting
		idle += length - waiting
	}
	switch max(partial, waited, idle) {
	case waited:
		return "outages that clients waited out within their timeout"
	case partial:
		return "outages in which some requests could still succeed"
	}
	return "outages in which clients sent few or no requests"
}

// PartialOutages returns a note if a store could serve some of the clients' keys or operations during its outages.
func PartialOutages(r *measure.Report, metrics []result.Measure) []caveats.Note {
	const noticeable = 0.1 // of the downtime
	i := slices.IndexFunc(metrics, func(m result.Measure) bool { return m.Name == result.ByOperationName })
	if i < 0 || !(1-metrics[i].Value < (1-noticeable)*r.Unavailability()) {
		return nil
	}
	return []caveats.Note{caveats.New(caveats.Routine, "availability by time counts an outage while any key or kind of operation in use is unavailable").
		More("; for a random operation, see " + result.ByOperationName)}
}

// seenByClients returns the metric that best shows the clients' view. Its value is NaN if the run has no clients.
func seenByClients(metrics []result.Measure) (name string, share float64) {
	share = math.NaN()
	for _, m := range metrics {
		switch m.Name {
		case meter.ServedName:
			return m.Name, m.Value
		case meter.AvailabilityName:
			name = m.Name
			share = m.Value
		}
	}
	return name, share
}

// tolerance returns the share of the time by which clients can misjudge the outages: a timeout for each, and one for the
// start. Long timeouts must not hide a large difference, so that share has a limit. Clients also count the time before
// availability is measured.
func (c Clients) tolerance(r *measure.Report) float64 {
	const (
		minimum = 0.001
		limit   = 0.1
	)
	length := r.Length().Seconds()
	timeouts := c.Timeout.Seconds() * float64(len(r.Outages)+1) / length
	unmeasured := r.From.Sub(c.From).Seconds() / r.To.Sub(c.From).Seconds()
	return min(max(timeouts, minimum), limit) + unmeasured
}
