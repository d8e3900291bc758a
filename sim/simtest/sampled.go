package simtest

import (
	"fmt"
	"slices"

	"lightcone/internal/search/hunted"
	"lightcone/sim"
)

// denseSteps is the number of messages and timeouts after which a Sampled property begins to skip checks. After n of them, a
// check has a probability of denseSteps/n. If the cost of a check grows in proportion to the run, that of a step then stays
// the same.
const denseSteps = 2048

// withSampling returns properties that obey sim.Property.Sampled. Every run of a hunt uses them, so a seed has the same verdict
// in a search, alone and in a repro.
func withSampling(properties []sim.Property, isPilot bool) []sim.Property {
	if !slices.ContainsFunc(properties, func(p sim.Property) bool { return p.Sampled }) {
		return properties // a hunt makes many runs, and most have no such property
	}
	properties = slices.Clone(properties)
	for i, p := range properties {
		if !p.Sampled {
			continue
		}
		properties[i] = wrapCheck(p, func(check checkFunc) checkFunc {
			s := &sampler{name: p.Name, mode: p.Mode, isPilot: isPilot, inner: check}
			return s.check
		})
	}
	return properties
}

// checkFunc is the type of sim.Property.Check.
type checkFunc = func(sim.View) error

// wrapCheck returns a property that calls wrap once for each world, and uses the result in place of its own check.
func wrapCheck(p sim.Property, wrap func(checkFunc) checkFunc) sim.Property {
	wrapped := p
	wrapped.Check = nil
	wrapped.Fresh = func() checkFunc {
		if p.Fresh != nil {
			return wrap(p.Fresh())
		}
		return wrap(p.Check)
	}
	return wrapped
}

// sampler checks a Sampled property in one run.
type sampler struct {
	name    string
	mode    sim.Mode
	isPilot bool // the run measures liveness, and has no hunted.Phase
	inner   checkFunc

	latest     error // the result of the latest check that was made
	hasSkipped bool
}

func (s *sampler) check(v sim.View) error {
	if !s.skips(v) {
		s.latest = s.inner(v)
		return s.latest
	}
	if !s.hasSkipped {
		s.hasSkipped = true
		run := hunted.Of(v)
		run.WantsLastCheck = true
		run.Caveat(sampledCaveat(s.name))
	}
	return s.latest
}

// skips reports whether to leave out the check of the current step. A repro has the same messages, timeouts and times as the
// run of its seed, but lacks the adversary's own events. So the choice must not depend on View.Events.
func (s *sampler) skips(v sim.View) bool {
	stats := v.Stats()
	steps := stats.Delivered + stats.Timeouts
	if steps <= denseSteps {
		return false
	}
	run := hunted.Of(v)
	if run.IsLastCheck {
		return false
	}
	if run.Phase == hunted.NoHunt && !s.isPilot { // a failure summary is calling, and needs the property's own result
		return false
	}
	if s.mode == sim.Eventually && run.Phase != hunted.Faulty { // its result now decides when the run ends
		return false
	}
	// A fixed stride could keep step with the protocol. Minimizing changes the number of earlier steps more often than the time.
	r := sim.NewRand(v.Seed(), uint64(v.Now()))
	return !r.Bool(denseSteps / float64(steps))
}

func sampledCaveat(property string) string {
	return fmt.Sprintf("%q is Sampled, so it was not checked after every step", property)
}

// samplingWarnings returns a line, with its leading newline, for each property that has failed after skipped checks.
func samplingWarnings(r *sim.Result, run *hunted.Run) string {
	var lines string
	for _, p := range r.Properties {
		if p.Verdict < sim.Liveness {
			continue
		}
		caveat := sampledCaveat(p.Name)
		if slices.ContainsFunc(run.Caveats, func(c *hunted.Caveat) bool { return c.Text == caveat }) {
			lines += "\n" + caveat + ": the violation may be older, or false if the check needs every step"
		}
	}
	return lines
}

// maxPilotChecks is the number of events for which the runs that measure liveness check the invariants. Such a run is ten
// times as long if a liveness property never holds without faults, and its verdict does not count.
const maxPilotChecks = 100_000

// forPilot returns the properties of the runs that measure liveness. The invariants remain at first, since a liveness property
// may share their state.
func forPilot(properties []sim.Property) []sim.Property {
	onlyAtFirst := func(check checkFunc) checkFunc {
		return func(v sim.View) error {
			if v.Events() > maxPilotChecks {
				return nil
			}
			return check(v)
		}
	}
	properties = slices.Clone(withSampling(properties, true))
	for i, p := range properties {
		if p.Mode == sim.Always && !mayBeJoint(p) {
			properties[i] = wrapCheck(p, onlyAtFirst)
		}
	}
	return properties
}

// mayBeJoint reports whether a property may have the fast path of sim.Jointly, which wrapCheck would turn off.
func mayBeJoint(p sim.Property) bool { return p.OnChange && p.Fresh != nil }
