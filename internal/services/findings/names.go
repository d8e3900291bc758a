package findings

import (
	"lightcone/internal/analysis/meter"
	"lightcone/internal/analysis/metrics"
)

// Names of the system-wide metrics, in addition to those in package meter.
const (
	ThroughputName    = metrics.Throughput
	DegradedName      = "degraded answers"
	GoodMedianName    = meter.OKMedianName
	RecoveredName     = "recovered"
	RecoveryName      = metrics.Recovery
	AmplificationName = "load amplification"
	FaultsName        = "faults"
	WorstMomentName   = "worst moment"
	HeadroomName      = metrics.Headroom
	CapacityName      = "capacity"
	PeakLoadName      = "peak load"
	HoldTimeName      = "hold time at the bottleneck"
	BottleneckName    = "bottleneck" // per service, as in "db: bottleneck"
)
