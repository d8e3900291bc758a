package scenario

import (
	"math"
	"slices"
	"sort"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/runs"
	"lightcone/protocols/declare"
	"lightcone/protocols/meter"
)

// mostLeading is the number of metrics in a run's overview.
const mostLeading = 6

// availabilityFigures are the share of time in which a service could serve, and what its clients got.
var availabilityFigures = []string{result.ByTimeName, meter.ReadsName, meter.WritesName}

// costMetrics show what faults cost. They lead if the run has faults, unless the cost is nothing.
var costMetrics = []string{"detection time", "overall query accuracy"}

// clockMetrics follow the protocol's own metrics.
var clockMetrics = []string{
	"time to skew limit", result.SyncedSkewName, "max clock skew", "final clock skew",
	"max clock error once synchronized", "max clock error", "mean clock skew", "messages that the wall clock inverts",
}

// isRoutine reports whether a metric should lead only if it is asked for. Such a metric counts activity, or is one of the
// many that describe clients and downtime.
func isRoutine(name string) bool {
	return slices.Contains(result.Tallies, name) || slices.Contains(result.ClientsSee, name) || name == throughputName || strings.HasPrefix(name, "downtime")
}

// preferredMetrics returns the general metrics that a run's overview prefers, the most important first.
func (o *Outcome) preferredMetrics() []string {
	if o.Plan.Scenario.system != nil {
		return []string{meter.AvailabilityName, result.ByTimeName, throughputName, meter.MedianName, meter.TailName,
			result.BottleneckName, "time to recover", "headroom", meter.ServedName, result.OutagesName, result.MTTRName, meter.AskedName}
	}
	s := o.Plan.Scenario
	first := slices.Clone(availabilityFigures)
	if o.Plan.Instance.Stale {
		first = append(first, meter.StaleName)
	}
	if len(o.Plan.Faults) > 0 {
		first = append(first, declare.WritesLost)
		for _, name := range costMetrics {
			if o.value(name) > 0 {
				first = append(first, name)
			}
		}
	}
	if s.Processor != nil || s.Disk.Sync != "" { // otherwise the throughput only repeats the clients' load
		first = append(first, throughputName)
	}
	const mostSucceed = 0.9
	if o.value(meter.AvailabilityName) < mostSucceed && o.value(meter.OKMedianName) > 0 { // quick failures would look like quick responses
		first = append(first, meter.OKMedianName, meter.OKTailName)
	} else {
		first = append(first, meter.MedianName, meter.TailName)
	}
	first = append(first, result.BottleneckName, "mistakes")
	if s.faultsRecur() {
		first = append(first, result.MTTFName, result.MTTRName)
	}
	if s.Clients != nil {
		first = append(first, "terms") // one says that the first leader stayed
	}
	return first
}

// leadingMetrics returns the few metrics of a run that matter most.
func (o *Outcome) leadingMetrics() []result.Measure {
	s := o.Plan.Scenario
	named := s.NamedMetrics()
	if s.Until != "" {
		named = append(named, "time until "+s.Until)
	}
	preferred := o.preferredMetrics()
	// The ranks before and after those of the preferred metrics.
	const differs, underFaults, isNamed, hasExpectation = -4, -3, -2, -1
	hasFaultyService := s.system == nil && len(o.Plan.Faults) > 0 && s.Declaration().Serves
	own := len(preferred)
	clocks := own + 1
	other := clocks + len(clockMetrics)
	rank := func(m result.Measure) int {
		switch {
		case result.Agree(m) == result.Differs:
			return differs
		case hasFaultyService && slices.Contains(availabilityFigures, m.Name):
			return underFaults
		case hasFaultyService && m.Name == meter.AvailabilityName && len(s.Vary) > 0: // it is named for the sweep
			return other
		case runs.AnyRefersTo(named, m.Name):
			return isNamed
		case !math.IsNaN(m.Expected) && m.Name != result.ByProbesName:
			return hasExpectation
		case slices.Contains(preferred, m.Name):
			return slices.Index(preferred, m.Name)
		case slices.Contains(clockMetrics, m.Name):
			return clocks + slices.Index(clockMetrics, m.Name)
		case isRoutine(m.Name) || o.Account.Tabled[m.Name]:
			return other
		}
		return own
	}
	list := slices.DeleteFunc(slices.Clone(o.Measures), func(m result.Measure) bool { return math.IsNaN(m.Value) })
	sort.SliceStable(list, func(i, j int) bool { return rank(list[i]) < rank(list[j]) })
	if i := slices.IndexFunc(list, func(m result.Measure) bool { return rank(m) == other }); i > 0 && s.system == nil {
		list = list[:i]
	}
	return list[:min(len(list), mostLeading)]
}
