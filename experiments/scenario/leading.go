package scenario

import (
	"math"
	"slices"

	"lightcone/experiments/internal/metrics"
	"lightcone/experiments/result"
	"lightcone/experiments/runs"
)

// mostLeading is the number of metrics in a run's overview.
const mostLeading = 6

// Question returns what decides which of the scenario's metrics lead. It is for package sweep.
func (s *Scenario) Question() metrics.Question {
	q := metrics.Question{Own: s.Declaration().Leading}
	note := func(fact metrics.Facts, isTrue bool) {
		if isTrue {
			q.Facts |= fact
		}
	}
	note(metrics.System, s.system != nil)
	note(metrics.Store, s.system == nil && s.Clients != nil)
	note(metrics.HasFaults, len(s.Faults) > 0 || s.Domains != nil)
	note(metrics.MayBeDown, s.mayHaveOutages() || s.strainsService() || s.Availability != nil)
	note(metrics.FaultsRecur, s.faultsRecur())
	note(metrics.HasDiagram, s.availability().Works != "")
	note(metrics.LimitedSpeed, s.hasLimitedSpeed())
	return q
}

// hasLimitedSpeed reports whether work can queue at a processor, a disk or a link.
func (s *Scenario) hasLimitedSpeed() bool {
	return s.Processor != nil || s.Disk.Sync != "" || s.Network.Bandwidth != nil
}

// strainsService reports whether lost messages or queues may keep a store from serving its clients, even without a fault.
func (s *Scenario) strainsService() bool {
	isLossy := uncertain(s.Network.Loss) || s.Network.Bursts != nil
	return s.Clients != nil && (isLossy || s.hasLimitedSpeed())
}

// leadingMetrics returns the few metrics of a run that matter most.
func (o *Outcome) leadingMetrics() (list []result.Measure) {
	byName := map[string]result.Measure{}
	values := metrics.Values{Points: 1}
	for _, m := range o.Measures {
		byName[m.Name] = m
		if !math.IsNaN(m.Value) && !o.Account.Tabled[m.Name] {
			values.Names = append(values.Names, m.Name)
		}
	}
	values.Mean = func(_ int, name string) (float64, bool) {
		if m, found := byName[name]; found {
			return m.Value, m.Above
		}
		return math.NaN(), false
	}
	q := o.Plan.Scenario.Question()
	q.Named = o.namedMetrics()
	if q.Own != nil {
		q.Own = slices.Concat(o.studied, q.Own)
	}
	for _, name := range metrics.Order(q, values).First(mostLeading) {
		list = append(list, byName[name])
	}
	return list
}

// namedMetrics returns the metrics with a value that the scenario refers to or its study expects. Those that differ from their
// expectations come first.
func (o *Outcome) namedMetrics() []string {
	s := o.Plan.Scenario
	refs := s.NamedMetrics()
	if s.Until != "" {
		refs = append(refs, "time until "+s.Until)
	}
	var differing, named, expected []string
	for _, ref := range refs {
		for _, m := range o.Measures {
			if !math.IsNaN(m.Value) && runs.RefersTo(ref, m.Name) {
				named = append(named, m.Name)
			}
		}
	}
	for _, m := range o.Measures {
		switch {
		case math.IsNaN(m.Value):
		case result.Agree(m) == result.Differs:
			differing = append(differing, m.Name)
		case !math.IsNaN(m.Expected) && m.Name != result.ByProbesName: // the probes are always compared with the time
			expected = append(expected, m.Name)
		}
	}
	return slices.Concat(differing, named, expected)
}
