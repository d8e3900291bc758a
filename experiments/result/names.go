package result

import (
	"cmp"
	"slices"

	"lightcone/experiments/runs"
	"lightcone/protocols/meter"
)

// The names of the availability metrics.
const (
	ByTimeName    = "availability by time"
	ByProbesName  = "availability by probes"
	ByRequestName = "availability by requests"
	OutagesName   = "outages"
	MTTFName      = "mean time to failure"
	MTTRName      = "mean time to repair"
	NinesName     = "nines"
	LongestName   = "longest outage"
	ExcusedName   = "excused downtime"

	ByOperationName = "availability by key and operation"
	NodesDownName   = "mean nodes down"
	BottleneckName  = "bottleneck utilization"

	UnavailabilityName = "unavailability"
)

// SyncedSkewName names the largest clock skew after the first correction of every clock.
const SyncedSkewName = "max clock skew once synchronized"

// OfOutages lists the metrics that show nothing but success until there is an outage.
var OfOutages = []string{ByTimeName, ByProbesName, ByRequestName, UnavailabilityName, OutagesName, LongestName, meter.AvailabilityName, meter.ServedName,
	meter.ReadsName, meter.WritesName}

// OfAvailability lists the metrics for which a run must follow its service's outages.
var OfAvailability = []string{ByTimeName, ByProbesName, ByRequestName, ByOperationName, UnavailabilityName, NinesName, OutagesName, LongestName, MTTFName, MTTRName}

// Tallies lists the metrics that count a run's activity, and say nothing about its outcome.
var Tallies = []string{
	"nodes that were up", NodesDownName, "local events", "messages sent", "messages received", "heartbeats sent", "heartbeats received",
	"commands", "terms", "views", meter.AskedName, meter.OKName, meter.FailedName, meter.UnknownName, meter.UnderWayName,
}

// ClientsSee lists the metrics that describe the clients' experience, the most important first.
var ClientsSee = []string{meter.AvailabilityName, meter.ServedName, ByTimeName, meter.MedianName, meter.TailName, meter.ReadsName, meter.WritesName, meter.MeanName, meter.P95Name, meter.P999Name, meter.MaximumName, meter.ErrorRateName, meter.StaleName, meter.EndedName, ByRequestName,
	LongestName, OutagesName, MTTFName, MTTRName, NinesName, UnavailabilityName, ByProbesName, ExcusedName, ByOperationName,
	meter.AskedName, meter.OKName, meter.FailedName, meter.UnknownName, meter.UnderWayName, meter.AttemptsPerName, meter.MessagesName, meter.BetweenName,
	meter.OKMeanName, meter.OKMedianName, meter.OKP95Name, meter.OKTailName, meter.OKP999Name}

// Leading returns the metrics that a sweep shows first, unless it names others. The protocols of logical clocks only count
// their events, so the clocks' metrics come before those counts.
func Leading(t *runs.Table) []string {
	if _, err := t.Measure("local events"); err != nil {
		return ClientsSee
	}
	return slices.Concat(ClientsSee, []string{"messages that the wall clock inverts", SyncedSkewName, "max clock skew", "max clock error"})
}

// MetricIDs returns the unique id of each metric of a run, by name.
func MetricIDs(metrics []Measure) map[string]string {
	names := make([]string, len(metrics))
	for i, m := range metrics {
		names[i] = m.Name
	}
	return runs.MetricIDs(names)
}

// InOrder returns the indexes of a table's metrics: those named in first, in that order, and then the rest in table
// order.
func InOrder(t *runs.Table, first []string) []int {
	list := make([]int, len(t.Measures))
	for m := range list {
		list[m] = m
	}
	slices.SortStableFunc(list, func(a, b int) int {
		return cmp.Compare(Rank(first, t.Measures[a].Name), Rank(first, t.Measures[b].Name))
	})
	return list
}

// Rank returns the index of name in first, or len(first) if it is not there.
func Rank(first []string, name string) int {
	if i := slices.Index(first, name); i >= 0 {
		return i
	}
	return len(first)
}
