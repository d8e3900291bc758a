package runs

import (
	"math"
	"slices"
	"strings"

	"lightcone/sim/measure"
)

// Kind returns the kind of a metric, on which every estimator switches. Unless Table.Kinds declares it, the kind is
// inferred from the metric's name, unit and values.
func (t *Table) Kind(metric int) measure.Kind {
	if t.index != nil {
		return t.index.kinds[metric]
	}
	if metric < len(t.Kinds) && t.Kinds[metric].Declared() {
		return t.Kinds[metric]
	}
	return t.inferKind(metric)
}

// inferKind guesses the kind of a metric of an old file, or of a protocol that declares none. No other code lets a
// name or a unit select statistics. All units of time give the same guess, and so do all spellings of a share.
func (t *Table) inferKind(metric int) measure.Kind {
	m := t.Measures[metric]
	named := func(words ...string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(m.Name, word) })
	}
	isTime := secondsPer[m.Unit] > 0
	isShare := strings.HasPrefix(m.Unit, "of ")
	if slices.Contains([]string{"fraction", "share", "proportion", "probability"}, m.Unit) {
		isShare = t.allValues(metric, func(x float64) bool { return 0 <= x && x <= 1 })
	}
	switch {
	case m.IsPercentile():
		return measure.KindPercentile
	case m.Unit == "nines":
		return measure.KindNines
	case isShare && named("utilization", "utilisation"):
		return measure.KindUtilization
	case isShare && (strings.HasSuffix(m.Unit, "time") || m.Unit == "of probes"):
		return measure.KindTimeShare
	case isShare:
		return measure.KindShare
	case isTime && named("time to failure", "recurrence", "good period"):
		return measure.KindTimePerEvent
	case isTime && named("latency", "wait", "message age"):
		return measure.KindLatency
	case isTime:
		return measure.KindDuration
	case named("throughput", "goodput"):
		return measure.KindThroughput
	case t.allValues(metric, func(x float64) bool { return x >= 0 && x == math.Trunc(x) }):
		return measure.KindCount
	}
	return measure.KindAmount
}

// allValues reports whether a condition holds for the value of every run that has one.
func (t *Table) allValues(metric int, holds func(float64) bool) bool {
	for i := range t.Rows {
		if x := t.Rows[i].Values[metric]; !math.IsNaN(x) && !holds(x) {
			return false
		}
	}
	return true
}

// secondsPer gives the length of each unit in which a duration can be measured.
var secondsPer = map[string]float64{
	"ns": 1e-9, "us": 1e-6, "µs": 1e-6, "ms": 1e-3, "s": 1, "min": 60, "h": 3600, "d": 86400,
	"nanoseconds": 1e-9, "microseconds": 1e-6, "milliseconds": 1e-3, "seconds": 1,
	"minutes": 60, "hours": 3600, "days": 86400, "years": 365 * 86400,
}
