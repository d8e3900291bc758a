package primarybackup

import (
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// counters holds the servers' counters.
type counters struct {
	promotions, transfers int
	view                  Number // the latest view
}

// counting declares the metrics that come from the servers' counters. Add folds one incarnation of a process into the
// sum, so that the counts survive restarts. The metric "views" is the highest view number, including the warm-up.
func counting() declare.Counting[counters] {
	return declare.Counting[counters]{
		Add: func(sum *counters, l declare.Life) {
			switch p := l.Process.(type) {
			case *Replica:
				sum.promotions += p.Counts().Promotions
				sum.transfers += p.Counts().Transfers
				sum.view = max(sum.view, p.View().Number)
			case *Service:
				sum.view = max(sum.view, p.View().Number)
			}
		},
		Measures: func(p *declare.Period[counters]) []declare.Measure {
			return []declare.Measure{
				p.Total("views", "views", func(c *counters) int { return int(c.view) }),
				p.Count("promotions", "promotions", func(c *counters) int { return c.promotions }),
				p.Count("state transfers", "transfers", func(c *counters) int { return c.transfers }),
			}
		},
	}
}

// failoverWatch reports a Watch's failover measurements as metrics.
type failoverWatch struct {
	*Watch
	goneServers func(end sim.View) []sim.NodeID // nil if any server may return
}

// Begin discards everything measured so far.
func (w *failoverWatch) Begin(now sim.View) { w.Watch.Begin(now.Now()) }

// Measures returns the failover metrics for the time since the warm-up. A takeover lasts from a failure until a primary
// can serve, and a downtime until a write is acknowledged. The recovery point is the longest span of lost writes.
func (w *failoverWatch) Measures(v sim.View) []declare.Measure {
	r := w.Report(v.Now())
	measured := measure.Span{From: w.warmUpEnd, To: v.Now()}
	overlap := w.overlap.Intervals(measured).Total()
	lost, recoveryPoint := w.lossMetrics(v, r)
	downtime := declare.MeanDuration("downtime", "s", w.outages.downtimes(measured), measured)
	if len(w.degraded.Intervals(measured)) > 0 { // some fault slowed the service without stopping it for certain
		downtime.Note = "downtime and takeover time leave out slowness and partial loss; see the longest time without a write, " +
			"and the uptime seen by clients"
	}
	return []declare.Measure{
		declare.Duration("two primaries", "s", overlap),
		declare.Count("writes acknowledged", "writes", r.Acknowledged),
		declare.Count("writes acknowledged by a stale primary", "writes", r.Contested),
		lost,
		recoveryPoint,
		declare.MeanDuration("takeover", "s", w.outages.takeover.Intervals(measured), measured),
		downtime,
		declare.Duration("longest time without a write", "s", w.outages.longestGap(measured)),
	}
}
