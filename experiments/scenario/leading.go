package scenario

import (
	"math"
	"slices"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/sweep/runs"
)

// maxLeading is the number of metrics in a run's overview.
const maxLeading = 6

// Question returns what decides which of the scenario's metrics lead. It is for package sweep.
func (s *Scenario) Question() metrics.Question {
	own := s.Declaration().Leading
	q := metrics.Question{Listed: s.Measure, Own: own, OnlyOwn: own != nil}
	for _, e := range s.Expect {
		q.Asked = append(q.Asked, e.Measure)
	}
	for _, p := range s.Plot {
		q.Asked = append(q.Asked, p.Metrics()...)
	}
	if s.Seeds != nil && s.Seeds.Of != "" {
		q.Asked = append(q.Asked, s.Seeds.Of)
	}
	if s.Until != "" {
		q.Until = "time until " + s.Until
	}
	note := func(fact metrics.Facts, isTrue bool) {
		if isTrue {
			q.Facts |= fact
		}
	}
	note(metrics.System, s.system != nil)
	note(metrics.Store, s.system == nil && s.Clients != nil)
	note(metrics.HasFaults, len(s.Faults) > 0 || s.Domains.MayFail())
	note(metrics.MayBeDown, s.mayHaveOutages() || s.strainsService() || s.Availability != nil)
	note(metrics.FaultsRecur, s.faultsRecur())
	note(metrics.HasDiagram, s.availability().Works != "")
	note(metrics.LimitedSpeed, s.hasLimitedSpeed())
	note(metrics.ClosedLoop, s.Clients != nil && s.Clients.Workload.Loop != "open" && s.Clients.Workload.Loop != noLoop)
	note(metrics.BackupReads, s.readsFromBackups())
	note(metrics.OurDuration, s.starter != nil || s.written == nil || s.isBuiltIn() || s.written.Get("duration") == nil)
	return q
}

func (s *Scenario) isBuiltIn() bool {
	study, ok := s.catalog.Study(s.Name)
	return ok && string(study.Scenario()) == s.source
}

func (s *Scenario) readsFromBackups() bool {
	if s.system != nil || s.Clients == nil {
		return false
	}
	in, err := s.Declaration().Build(s.Params, s.NodeCount())
	return err == nil && in.ReadsFromBackups
}

// hasLimitedSpeed reports whether work can queue at a processor, a disk or a link.
func (s *Scenario) hasLimitedSpeed() bool {
	return s.Processor != nil || s.Disk.Sync != "" || s.Network.Bandwidth != nil
}

// strainsService reports whether lost messages or queues may keep a store from serving its clients, even without a fault.
func (s *Scenario) strainsService() bool {
	isLossy := s.Network.losesSomeMessages()
	return s.Clients != nil && (isLossy || s.hasLimitedSpeed())
}

// leadingMetrics returns the few metrics of a run that matter most.
func (o *Outcome) leadingMetrics() (list []result.Measure) {
	q := o.Plan.Scenario.Question()
	q.Own = slices.Concat(o.studied, q.Own)
	named := o.Plan.Scenario.NamedMetrics()
	byName := map[string]result.Measure{}
	values := metrics.Values{Points: 1}
	for _, m := range o.reported() {
		if math.IsNaN(m.Value) {
			continue
		}
		byName[m.Name] = m
		isExpected := !math.IsNaN(m.Expected) && m.Name != result.ByProbesName // the probes are always compared with the time
		switch {
		case result.Agree(m) == result.Differs:
			q.Surprising = append(q.Surprising, m.Name)
		case isExpected:
			q.Listed = append(slices.Clip(q.Listed), m.Name)
		case o.Account.Tabled[m.Name] && !runs.AnyRefersTo(named, m.Name):
			continue
		}
		values.Names = append(values.Names, m.Name)
	}
	values.Mean = func(_ int, name string) (float64, bool) {
		if m, found := byName[name]; found {
			return m.Value, m.Above
		}
		return math.NaN(), false
	}
	for _, name := range metrics.Order(q, values).First(maxLeading) {
		list = append(list, byName[name])
	}
	return list
}
