package quorumloss

// The names of the metrics that the loss of a quorum changes.
const (
	ByTime         = "availability by time"
	ByProbes       = "availability by probes"
	ByRequest      = "availability by requests"
	ByOperation    = "availability by key and operation"
	Unavailability = "unavailability"
	Nines          = "nines"
	Outages        = "outages"
	Longest        = "longest outage"
	MTTF           = "mean time to failure"
	MTTR           = "mean time to repair"
)
