package stress

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/services"
)

// New plans the stress test of a scenario. It runs the scenario a few times to do so.
func New(s *scenario.Scenario, o Options) (*Test, error) {
	switch {
	case services.SystemOf(s) == nil:
		return nil, fmt.Errorf("lightcone: %s runs the protocol %s, want a scenario with a services section; to inject faults into a protocol, use lightcone hunt", s.Name, s.Protocol)
	case s.Clients == nil || s.Clients.Workload.Loop == "none":
		return nil, fmt.Errorf("lightcone: %s has no load, want clients whose operations can be measured, such as clients: {workload: {loop: open, rate: 100/s}}", s.Name)
	case s.Clients.Trace != "" && services.PeakOfCurve(s) == 0 && len(slices.Concat(s.Clients.Requests()...)) == 0:
		return nil, fmt.Errorf("lightcone: the trace of %s has no load, want requests or a rate above 0 between the warm-up and the end of the run", s.Name)
	}
	if o.Seeds == 0 {
		o.FirstSeed, o.Seeds = 1, DefaultSeeds
	}
	o.Slow = cmp.Or(o.Slow, DefaultSlow)
	assumptions := assumptionsOf(s)
	s, err := withoutGuessedLimits(s, assumptions)
	if err != nil {
		return nil, err
	}
	sets, notes := withoutFaults(s)
	load, more := steadyLoad(s)
	steady, err := s.With(slices.Concat(sets, load, timeline(0, time.Second))...) // a steady load needs a duration
	if err != nil {
		return nil, err
	}
	t := &Test{Options: o, Notes: append(notes, more...), closed: steady.Clients.Workload.Loop != "open", assumptions: assumptions}
	if t.pilot, err = runPilot(steady, o.Watch); err != nil {
		return nil, err
	}
	if w := steady.Clients.Workload; !t.closed {
		nominal, _ := w.Model() // validated when the scenario was read
		t.pilot.rate = nominal.Arrivals.Rate() * float64(steady.Clients.Count)
	}
	for entry := range t.pilot.Entries {
		t.Objectives = append(t.Objectives, cmp.Or(o.SLO, t.pilot.objective(entry)))
	}
	t.schedule(time.Duration(s.WarmUp))
	if t.Baseline, err = t.baseline(steady); err != nil {
		return nil, err
	}
	if t.hasKnownLimit() {
		if t.Capacity, err = t.pilot.capacity(t.Baseline, o.Watch); err != nil {
			return nil, err
		}
	}
	if t.Capacity != nil && t.workersUnknown(t.Capacity.Bottleneck) {
		t.Capacity = nil
	}
	t.Cases = slices.Concat([]Case{t.during(Baseline, t.For)}, t.faults(), t.loadSteps())
	t.tried = t.probes()
	return t, nil
}
