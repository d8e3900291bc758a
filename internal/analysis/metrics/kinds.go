package metrics

import (
	"slices"

	"lightcone/internal/analysis/meter"
	"lightcone/protocols/declare"
)

// Kind is the sort of question that a goal on a metric asks. The model of a real system lists the kinds that it decides.
type Kind string

// The kinds.
const (
	Survival   Kind = "survival"
	OutageTime Kind = "outage-time"
	Damage     Kind = "damage"
	Latency    Kind = "latency"
	Capacity   Kind = "capacity"
)

// Form says how the value of a metric follows from the events of its kind.
type Form int

// The forms.
const (
	Amount      Form = iota // any other
	Length                  // the seconds of an outage or of lost writes, so a run without one says nothing about it
	GoodShare               // of time or of operations
	BadShare                // its complement
	InNines                 // a GoodShare as a number of nines
	MeanWait                // of the operations, in ms
	Percentile              // of their latencies, in ms
	RunsMaximum             // the highest value of a run
)

// Nature is what goals need to know about a metric. A metric that the table lacks has the zero value, and so no kind.
type Nature struct {
	Kind  Kind
	Form  Form
	Below float64 // for a latency: the share of the operations that are at most as slow
}

var (
	served       = Nature{Kind: OutageTime, Form: GoodShare}
	unserved     = Nature{Kind: OutageTime, Form: BadShare}
	outageLength = Nature{Kind: OutageTime, Form: Length}
	meanLatency  = Nature{Kind: Latency, Form: MeanWait}
	median       = percentile(0.5)
	capacity     = Nature{Kind: Capacity}
	maximum      = Nature{Form: RunsMaximum}
)

func percentile(below float64) Nature { return Nature{Kind: Latency, Form: Percentile, Below: below} }

// RecoveryPoint is the name of the longest span of acknowledged writes that a run has lost.
const RecoveryPoint = "recovery point"

// StalePrimaryWrites is the name of the count of writes that a primary acknowledged after it had been replaced.
const StalePrimaryWrites = "writes acknowledged by a stale primary"

// ofStores continues the table with the metrics that the built-in stores measure themselves. They lead as the store declares.
var ofStores = []row{
	{name: RecoveryPoint, is: Nature{Kind: Damage, Form: Length}},
	{name: StalePrimaryWrites, is: Nature{Kind: Damage}},
	{name: declare.TwoPrimaries, is: Nature{Kind: Damage}},
	{name: "takeover", is: outageLength},
	{name: "downtime", is: outageLength},
	{name: "longest time without a write", is: outageLength},
	{name: "commit latency", is: meanLatency},
	{name: "entries committed per second", is: capacity},
}

// NatureOf returns the nature of a metric.
func NatureOf(name string) Nature {
	for _, r := range ofStores {
		if r.name == name {
			return r.is
		}
	}
	r, _ := rowOf(name)
	return r.is
}

// Names returns the names of all metrics in the table.
func Names() (names []string) {
	for _, r := range slices.Concat(table, ofStores) {
		names = append(names, r.name)
	}
	return names
}

// OfSuccesses returns the name of the same statistic of the successful operations, or "".
func OfSuccesses(name string) string { return ofSuccesses[name] }

var ofSuccesses = map[string]string{
	meter.MeanName:   meter.OKMeanName,
	meter.MedianName: meter.OKMedianName,
	meter.P95Name:    meter.OKP95Name,
	meter.TailName:   meter.OKTailName,
	meter.P999Name:   meter.OKP999Name,
}

// IsMedian reports whether a metric is the median of some latencies.
func (n Nature) IsMedian() bool { return n == median }

// IsTail reports whether a metric is one of the highest percentiles of some latencies.
func (n Nature) IsTail() bool { return n.Below >= 0.99 }
