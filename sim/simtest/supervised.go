package simtest

import (
	"context"
	"reflect"
	"slices"
	"testing"
	"time"

	"lightcone/internal/host/retest"
	"lightcone/internal/search"
	"lightcone/internal/search/harness"
	"lightcone/internal/search/harness/captured"
	"lightcone/internal/search/harness/supervise"
	"lightcone/sim"
)

// supervised is an executor that copes with the habits of ordinary test code: see packages supervise and captured.
type supervised struct {
	executor
	supervisor *supervise.Supervisor
	warnings   map[string]string // for the properties that keep state between runs, by name
	hazards    *hazards
}

// supervise puts all further runs under a supervisor.
func (s *swarm) supervise(supervisor *supervise.Supervisor, properties []sim.Property) {
	s.t.Helper()
	warnings := map[string]string{}
	for _, p := range properties {
		warnings[p.Name] = captured.Warning(p.Name, p.Check)
		if warnings[p.Name] != "" && p.Mode != sim.Always { // its mistake is a false pass, which has no report
			s.t.Logf("%s", warnings[p.Name])
		}
	}
	s.properties = properties
	s.executor = supervised{s.executor, supervisor, warnings, &s.hazards}
}

// keepsState reports whether a property keeps state between runs. Its runs must not overlap, since concurrent writes to a
// map would end the process before any report.
func keepsState(properties []sim.Property) bool {
	return slices.ContainsFunc(properties, func(p sim.Property) bool { return captured.Variable(p.Check) != "" })
}

func (s supervised) execute(t search.Trial, w watch) (*attempt, error) {
	var a *attempt
	var err error
	s.supervisor.Do(supervise.Run{
		Seed:   t.Seed,
		Origin: func() supervise.Origin { return s.originOf(t) },
		Execute: func(probe sim.Observer) {
			retest.OnWarning(s.hazards.note)
			defer retest.OnWarning(nil)
			a, err = s.executor.execute(t, w.probedBy(probe))
		},
	})
	if err != nil {
		return nil, err
	}
	for _, p := range a.res.Properties {
		if p.Verdict >= sim.Liveness && s.warnings[p.Name] != "" {
			a.warnings += "\n" + s.warnings[p.Name]
		}
	}
	return a, nil
}

func (s supervised) originOf(t search.Trial) supervise.Origin {
	if !t.Edited && reflect.DeepEqual(t.Settings, s.trialOf(t.Seed).Settings) {
		return supervise.OfSeed
	}
	return supervise.Derived
}

// newSupervisedHunt is newHunt with a supervisor, which also watches the pilot runs.
func newSupervisedHunt(supervisor *supervise.Supervisor, t testing.TB, cfg sim.Config, o HuntOptions, r harness.Request) (*hunt, error) {
	t.Helper()
	o.Serial = o.Serial || keepsState(cfg.Properties)
	ctx, cancel := harness.WithinTimeout(context.Background(), t, harness.SearchShare)
	defer cancel()
	deadline := &canceler{ctx: ctx}
	defer deadline.isOff.Store(true)
	line := harness.NewProgress(t)
	line.Set("%s: learning the protocol's timers", t.Name())
	defer line.Start()()
	start := time.Now()
	var h *hunt
	var err error
	supervisor.Do(supervise.Run{
		Seed:   r.Seeds(0).First,
		Origin: func() supervise.Origin { return supervise.Pilot },
		Execute: func(probe sim.Observer) {
			deadline.next = probe.(sim.StepObserver)
			o.pilotProbe = deadline
			h, err = newHunt(t, cfg, o, r)
		},
	})
	if err != nil {
		return nil, err
	}
	if deadline.canceled {
		return nil, slowPilots(time.Since(start))
	}
	h.supervise(supervisor, cfg.Properties)
	h.watchSlowRuns()
	return h, nil
}
