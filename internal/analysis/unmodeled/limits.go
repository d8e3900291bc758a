package unmodeled

import (
	"math"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/metrics"
	"lightcone/protocols/declare"
)

// Limits decides which figures of a run may be printed, since the others would describe another system than the real one. Every
// command and report follows it. The zero value allows all figures.
type Limits struct {
	NotModeled bool `json:"not_modeled,omitempty"` // the run has touched a gap
	Unsynced   bool `json:"unsynced,omitempty"`    // the real system may have lost writes that the model kept
	FarOff     bool `json:"far_off,omitempty"`     // a real failover may take many times as long as the run's outages
}

// farOff is how many times as long as a run's longest outage the addition to a failover must be, for the run's figures to be no
// estimate. Below it, they have the right order of magnitude, and the note gives the margin.
const farOff = 4

// LimitsOf returns the limits of a run with some notes, whose longest outage took some seconds.
func LimitsOf(notes []caveats.Note, longestOutage float64) Limits {
	return Limits{
		NotModeled: caveats.Has(notes, caveats.NotModeled),
		Unsynced:   caveats.Has(notes, caveats.Unsynced),
		FarOff:     longestOutage > 0 && ListedMargin(notes) > farOff*longestOutage,
	}
}

// With returns the limits of a figure that combines two runs. Leaving out only the limited run would bias it, since such runs
// have the worst faults.
func (l Limits) With(other Limits) Limits {
	return Limits{
		NotModeled: l.NotModeled || other.NotModeled,
		Unsynced:   l.Unsynced || other.Unsynced,
		FarOff:     l.FarOff || other.FarOff,
	}
}

// Restricts reports whether a metric is at best a lower bound.
func (l Limits) Restricts(metric string) bool {
	switch metrics.NatureOf(metric).Kind {
	case "":
		return false
	case metrics.Damage:
		return l.NotModeled || l.Unsynced
	}
	return l.NotModeled || l.FarOff
}

// Withholds reports whether a value of a metric must be left out, since it is not even a lower bound.
func (l Limits) Withholds(metric string, value float64) bool {
	// The real system does the damage that the model did, and its outages are no shorter.
	isSeenDamage := metric == declare.WritesLost || metric == declare.StaleReads
	isOutage := metrics.NatureOf(metric) == metrics.Nature{Kind: metrics.OutageTime, Form: metrics.Length}
	isLowerBound := !l.NotModeled && value > 0 && (isSeenDamage || isOutage)
	return l.Restricts(metric) && !isLowerBound
}

// Apply returns a metric as it may be printed: unchanged, as a lower bound, or without a value.
func (l Limits) Apply(m declare.Measure) declare.Measure {
	if !l.Restricts(m.Name) {
		return m
	}
	nan := math.NaN()
	limited := declare.Measure{Name: m.Name, Unit: m.Unit, Kind: m.Kind, Value: nan, Low: nan, High: nan, Expected: nan}
	if !l.Withholds(m.Name, m.Value) {
		limited.Value = m.Value
		limited.N = m.N
		limited.Part = m.Part
		limited.Whole = m.Whole
		limited.Above = true
	}
	return limited
}

// IsListedMargin reports whether a note has the margin of an entry of not-modeled. That of the key decides is only for goals.
func IsListedMargin(note caveats.Note) bool {
	return note.Topic == caveats.LongerFailover && note.Class != caveats.Routine
}

// ListedMargin returns the largest such margin of some notes, in seconds.
func ListedMargin(notes []caveats.Note) (seconds float64) {
	for _, note := range notes {
		if IsListedMargin(note) {
			seconds = max(seconds, note.Margin)
		}
	}
	return seconds
}
