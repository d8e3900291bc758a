package result

import (
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/sweep/runs"
)

// The names of the availability metrics.
const (
	ByTimeName    = metrics.ByTime
	ByProbesName  = metrics.ByProbes
	ByRequestName = metrics.ByRequest
	OutagesName   = metrics.Outages
	MTTFName      = metrics.MTTF
	MTTRName      = metrics.MTTR
	NinesName     = metrics.Nines
	LongestName   = metrics.Longest
	ExcusedName   = metrics.Excused

	ByOperationName = metrics.ByOperation
	NodesDownName   = metrics.NodesDown
	BottleneckName  = metrics.Bottleneck

	UnavailabilityName = metrics.Unavailability
)

// SyncedSkewName names the largest clock skew after the first correction of every clock.
const SyncedSkewName = metrics.SyncedSkew

// OfOutages lists the metrics that show nothing but success until there is an outage.
var OfOutages = metrics.With(metrics.Spotless)

// OfAvailability lists the metrics for which a run must follow its service's outages.
var OfAvailability = metrics.With(metrics.Tracked)

// ClientsSee lists the metrics that describe the clients' experience, the most important first.
var ClientsSee = metrics.With(metrics.OfClients)

// MetricIDs returns the unique id of each metric of a run, by name.
func MetricIDs(metrics []Measure) map[string]string {
	names := make([]string, len(metrics))
	for i, m := range metrics {
		names[i] = m.Name
	}
	return runs.MetricIDs(names)
}
