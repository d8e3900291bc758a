package sweep

import (
	"cmp"
	"math"
	"slices"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/analysis/metrics"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

const linearizable = "linearizable" // the name of the promise, and of its check

// evidence says how far the metrics of a run can be trusted. Only sweeps with goals and comparisons record it.
type evidence struct {
	Linearizable bool     `json:"linearizable,omitempty"`  // the store promises it, and the run passed the check
	Uncounted    bool     `json:"uncounted,omitempty"`     // the store may lose writes, and does not count them
	MayHaveLost  bool     `json:"may_have_lost,omitempty"` // the run does not show that every acknowledged write has survived
	ClocksDiffer bool     `json:"clocks_differ,omitempty"` // so a store without a primary can lose a write without a fault
	Growing      []string `json:"growing,omitempty"`       // the counts of harm that a longer run would have raised

	BeforeLag    bool    `json:"before_lag,omitempty"`     // a fault lost writes before the clients had written for the length of the lag
	BeforeExpiry bool    `json:"before_expiry,omitempty"`  // the run ended before a lease or timeout could expire after its first fault
	SiteOutage   float64 `json:"site_outage,omitempty"`    // the longest outage of a single site that was not cut off, in seconds
	SiteTotal    float64 `json:"site_total,omitempty"`     // the most downtime that such a site had in all, in seconds
	EndsDown     bool    `json:"ends_down,omitempty"`      // the last outage lasts to the end of the run
	OnlyIdleCuts bool    `json:"only_idle_cuts,omitempty"` // see outage.Record
	Failover     float64 `json:"failover,omitempty"`       // how long an outage may take that no run has shown, in seconds

	// A store that does not say when it can serve has outages that the run misses. These bound them, in seconds.
	LongestUnseen float64 `json:"longest_unseen,omitempty"`
	TotalUnseen   float64 `json:"total_unseen,omitempty"`

	// The key not-modeled may say that real failovers take longer. These bound the outages that follow, in seconds.
	LongestWithAdded float64 `json:"longest_with_added,omitempty"`
	TotalAdded       float64 `json:"total_added,omitempty"`
	Margin           float64 `json:"margin,omitempty"` // what each outage adds

	Downtime    float64 `json:"downtime,omitempty"`     // the seconds of all outages
	LongestWait float64 `json:"longest_wait,omitempty"` // of any operation, in seconds
	Unanswered  float64 `json:"unanswered,omitempty"`   // see outage.Record.LongestUnanswered; in seconds
	Faultless   bool    `json:"faultless,omitempty"`    // no fault happened

	// OfSuccesses has the latencies of the successful operations, by the names of those of all operations.
	OfSuccesses map[string]float64 `json:"of_successes,omitempty"`

	// Optimistic has the values of the metrics that the run's point withholds; see scenario.Outcome.Optimistic.
	Optimistic map[string]float64 `json:"optimistic,omitempty"`
}

func evidenceOf(o *scenario.Outcome, notes []caveats.Note) evidence {
	in := o.Plan.Instance
	e := evidence{
		Linearizable: isLinearizable(o),
		Uncounted:    metrics.LeavesLossUncounted(in, o.Measures),
		MayHaveLost:  !o.LosesNoWrite(),
		ClocksDiffer: o.Plan.Config.Clock != nil && !in.MeasuresDamage,
		Growing:      growingCounts(o, notes),
		SiteOutage:   o.Outages().LongestAtASite(o.Plan.Scenario.Layout()).Seconds(),
		SiteTotal:    o.Outages().TotalAtASite(o.Plan.Scenario.Layout()).Seconds(),
		EndsDown:     o.Outages().EndsInOutage(),
		OnlyIdleCuts: o.Outages().OnlyIdleCuts,
		Unanswered:   o.Outages().LongestUnanswered(o.Plan.Scenario.Layout()).Seconds(),
		Faultless:    len(o.Plan.Happened()) == 0,
		Optimistic:   o.Optimistic(),
	}
	e.addLatencies(o.Measures)
	if in.Progress != nil {
		e.Failover = max(in.Progress.Failover, time.Second).Seconds()
	}
	if in.Progress != nil && len(o.Plan.Faults) > 0 {
		e.BeforeLag = losesBeforeLag(o, in.Progress.Lag)
		last := o.Plan.Faults[0].Time // of the faults that every run has; random ones can always come just before the end
		for _, f := range o.Plan.Scenario.Faults {
			if f.At != nil {
				last = max(last, sim.Time(*f.At))
			}
		}
		e.BeforeExpiry = last.Add(in.Progress.Failover) > o.Result.Now
	}
	if caveats.Has(notes, caveats.OnlyStalls) {
		// An outage that clients waited out is no longer than their wait, and each fault or repair causes at most one.
		e.LongestUnseen = longestResponse(o.History).Seconds()
		e.TotalUnseen = e.LongestUnseen * float64(len(o.Plan.Faults))
	}
	if report := o.Outages().Report; report != nil {
		e.addOutages(report.Outages, caveats.Margin(notes))
	}
	return e
}

func (e *evidence) addOutages(outages []measure.Outage, margin float64) {
	for _, outage := range outages {
		e.Downtime += outage.Length().Seconds()
		if margin > 0 {
			e.Margin = margin
			e.LongestWithAdded = max(e.LongestWithAdded, outage.Length().Seconds()+margin)
			e.TotalAdded += margin
		}
	}
}

func (e *evidence) addLatencies(measures []result.Measure) {
	values := map[string]float64{}
	for _, m := range measures {
		if !math.IsNaN(m.Value) && !math.IsInf(m.Value, 0) { // JSON has no such numbers
			values[m.Name] = m.Value
		}
	}
	e.LongestWait = values[meter.MaximumName] / millisecondsPerSecond
	e.OfSuccesses = map[string]float64{}
	for _, m := range measures {
		if ofSuccesses := values[metrics.OfSuccesses(m.Name)]; ofSuccesses > m.Value {
			e.OfSuccesses[m.Name] = ofSuccesses
		}
	}
}

const millisecondsPerSecond = 1000

// losesBeforeLag reports whether a later fault would have lost more writes.
func losesBeforeLag(o *scenario.Outcome, lag time.Duration) bool {
	isShort := func(m result.Measure) bool {
		return m.Name == metrics.RecoveryPoint && 0 < m.Value && m.Value < lag.Seconds()
	}
	if len(o.History) == 0 || !slices.ContainsFunc(o.Measures, isShort) {
		return false
	}
	start := o.History[0].Invoke
	for _, f := range o.Plan.Faults {
		if start < f.Time && f.Time < start.Add(lag) {
			return true
		}
	}
	return false
}

func isLinearizable(o *scenario.Outcome) bool {
	return slices.Contains(o.Plan.Instance.Promises, linearizable) && slices.Contains(o.Consistency(), linearizable)
}

func longestResponse(h check.History) (longest time.Duration) {
	for i := range h {
		if op := &h[i]; op.Return != sim.Never {
			longest = max(longest, op.Return.Sub(op.Invoke))
		}
	}
	return longest
}

// growingCounts returns the counts of lost writes and of failed operations that were still growing when a run ended.
func growingCounts(o *scenario.Outcome, notes []caveats.Note) (names []string) {
	// The recovery point is only a lower bound while a replaced primary goes on taking writes.
	isLosing := slices.ContainsFunc(o.Measures, func(m result.Measure) bool { return m.Name == metrics.RecoveryPoint && m.Above })
	isDown := caveats.Has(notes, caveats.Down) || whyStuck(o) != ""
	for _, m := range o.Measures {
		grows := false
		switch m.Name {
		case declare.WritesLost, metrics.StalePrimaryWrites:
			grows = isLosing
		case meter.FailedName:
			grows = isDown || endsWith(o, check.Failed)
		case meter.UnknownName:
			grows = isDown || endsWith(o, check.Unknown)
		}
		if grows && m.Value > 0 {
			names = append(names, m.Name)
		}
	}
	return names
}

// endsWith reports whether an operation in the last tenth of a run had an outcome. It leaves out the operations that
// began too late to reach their deadline, since those are merely pending.
func endsWith(o *scenario.Outcome, outcome check.Outcome) bool {
	c := o.Plan.Scenario.Clients
	if c == nil {
		return false
	}
	last := o.Result.Now - sim.Time(cmp.Or(c.Deadline, c.Timeout))
	first := last - o.Result.Now/10
	return slices.ContainsFunc(o.History, func(op check.Operation) bool {
		return op.Outcome == outcome && first <= op.Invoke && op.Invoke < last
	})
}

// addDamageMetrics gives the run of a store the metrics of damage that a goal names and that its protocol lacks, so
// that one goal applies to every store.
func (s *Sweep) addDamageMetrics(o *scenario.Outcome) {
	if len(s.Scenario.Goals) == 0 || len(o.History) == 0 {
		return
	}
	for _, g := range s.goals(withMetricsOf(o, nil)) {
		var m result.Measure
		switch g.quantity.ID {
		case metrics.StaleReadsID:
			m = o.StaleReads()
		case metrics.WritesLostID:
			m = declare.Count(declare.WritesLost, g.quantity.Unit, 0)
			m.Value = inferredLoss(o)
		case metrics.RecoveryPointID:
			m = declare.Duration(metrics.RecoveryPoint, g.quantity.Unit, measure.Length{})
			m.Value = inferredLoss(o)
		default:
			continue
		}
		if !o.Has(m.Name) {
			o.Measures = append(o.Measures, m)
		}
	}
}

// inferredLoss returns 0 if a run shows that no acknowledged write was lost, and otherwise NaN.
func inferredLoss(o *scenario.Outcome) float64 {
	if o.LosesNoWrite() {
		return 0
	}
	return math.NaN()
}

// runsWith counts the runs of a point whose evidence satisfies a condition.
func (w *Swept) runsWith(point int, is func(evidence) bool) (n int) {
	for _, e := range w.evidence[point] {
		if is(e) {
			n++
		}
	}
	return n
}

// isGrowing reports whether a count at a point reflects the length of the runs.
func (w *Swept) isGrowing(point int, name string) bool {
	return w.isDueToSetup(point, func(e evidence) bool { return slices.Contains(e.Growing, name) })
}

// isDueToSetup reports whether more runs of a point satisfy a condition than the timing of random faults explains.
func (w *Swept) isDueToSetup(point int, is func(evidence) bool) bool {
	return w.areMany(point, w.runsWith(point, is))
}

// areMany reports whether n runs of a point are more than the timing of random faults explains.
func (w *Swept) areMany(point, n int) bool {
	if w.Table.Random(point) {
		return 2*n > len(w.Table.At(point))
	}
	return n > 0
}

// leavesLossUncounted reports whether the store of a point can lose a write without a trace in the results.
func (w *Swept) leavesLossUncounted(point int) bool {
	return w.runsWith(point, func(e evidence) bool { return e.Uncounted }) > 0
}

// withholdsLoss reports whether the runs of a point do not show that every write has survived.
func (w *Swept) withholdsLoss(point int) bool {
	return w.isDueToSetup(point, func(e evidence) bool { return e.MayHaveLost })
}

// isLinearizableAt reports whether the store of a point promises linearizability, and every run passed that check.
func (w *Swept) isLinearizableAt(point int) bool {
	return w.runsWith(point, func(e evidence) bool { return e.Linearizable }) == len(w.Table.At(point))
}
