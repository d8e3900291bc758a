package notes

import (
	"fmt"
	"math"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/prose"
	"lightcone/protocols/meter"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// LateStart returns a note if the service was slow to come up, since availability leaves that time out. Without a
// warm-up, a start within the first tenth of the run is normal.
func LateStart(r *measure.Report, warmUp sim.Time) []Caveat {
	if r.From <= warmUp || warmUp == 0 && r.From <= r.To/10 {
		return nil
	}
	const kind = "availability by time leaves out the time until the service first came up or had a fault"
	return []Caveat{{Kind: kind, Text: fmt.Sprintf("%s, at %v", kind, r.From.Sub(0).Round(time.Millisecond))}}
}

// Omissions returns a note if availability by time may have missed downtime, or if the clients saw something else. lossy
// says that the network loses messages even without faults.
func (c Clients) Omissions(r *measure.Report, lossy bool, metrics []result.Measure) []Caveat {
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
		kind = "availability by time counts only what stops the service entirely, and leaves out " + prose.And(left)
	case differs && excess > 0:
		kind = "availability by time says whether some client could be served, and leaves out overload, slow responses, " +
			"catching up, and clients that use a server which cannot serve them"
	case differs:
		kind = "availability by time counts an outage whenever some kind of request could not succeed, even if clients sent others"
	default:
		return nil
	}
	if math.IsNaN(seen) {
		return []Caveat{Plain(kind + "; add clients to measure the uptime that they see")}
	}
	return []Caveat{{Kind: kind + "; see " + metric, Text: fmt.Sprintf("%s; %s is %.1f %%", kind, metric, 100*seen)}}
}

// seenByClients returns the metric that best shows the clients' view. Its value is NaN if the run has no clients.
func seenByClients(metrics []result.Measure) (name string, share float64) {
	share = math.NaN()
	for _, m := range metrics {
		switch m.Name {
		case meter.ServedName:
			return "the uptime seen by clients", m.Value
		case meter.AvailabilityName:
			name = "the share of operations that succeeded"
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
		least = 0.001
		most  = 0.1
	)
	length := r.Length().Seconds()
	timeouts := c.Timeout.Seconds() * float64(len(r.Outages)+1) / length
	unmeasured := r.From.Sub(c.From).Seconds() / r.To.Sub(c.From).Seconds()
	return min(max(timeouts, least), most) + unmeasured
}
