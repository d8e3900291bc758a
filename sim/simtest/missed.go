package simtest

import (
	"fmt"
	"slices"

	"lightcone/internal/actions"
	"lightcone/sim"
)

// This file finds the faults of Run that have a fixed time, and never act.

// faultWatch follows the faults of one run.
type faultWatch struct {
	effects actions.Effects
	plans   []sim.Schedule // for each of Config.Faults: all its actions, or else those that it has returned so far
	isWhole []bool         // whether that plan has all actions
	hasDisk bool
}

// watchFaults makes a configuration report to a new faultWatch.
func watchFaults(cfg *sim.Config) *faultWatch {
	w := &faultWatch{
		plans:   make([]sim.Schedule, len(cfg.Faults)),
		isWhole: make([]bool, len(cfg.Faults)),
		hasDisk: cfg.Disk != nil,
	}
	cfg.Faults = slices.Clone(cfg.Faults)
	for i, f := range cfg.Faults {
		w.plans[i], w.isWhole[i] = f.(sim.Schedule)
		if !w.isWhole[i] && f != nil { // sim.New reports a nil fault
			cfg.Faults[i] = tap{f, &w.plans[i]}
		}
	}
	cfg.Observers = append(slices.Clip(cfg.Observers), &w.effects)
	return w
}

// missed returns the faults that have not acted in the finished run.
func (w *faultWatch) missed(r *sim.Result) (missed []actions.Miss) {
	usage := actions.Usage{Stats: r.Stats, WritesTakeTime: w.hasDisk}
	for i, plan := range w.plans {
		if last := len(plan) - 1; !w.isWhole[i] && last > 0 && plan[last].Time > r.Now {
			plan = plan[:last] // a recurring fault always has a next occurrence
		}
		missed = append(missed, w.effects.Missed(plan, r.Now)...)
		for _, e := range plan {
			if why := usage.Lacks(e.Action); why != "" && e.Time <= r.Now {
				missed = append(missed, actions.Miss{At: e, Why: why})
			}
		}
	}
	return missed
}

// addMissed keeps the faults that every run so far has missed. That leaves out the faults at random times, which may miss by
// chance. The node may differ, as when Options.Vary takes it from the seed.
func (c *coverage) addMissed(inRun []actions.Miss) {
	if c.runs == 1 {
		c.missed = inRun
		return
	}
	c.missed = slices.DeleteFunc(c.missed, func(before actions.Miss) bool {
		kind, _ := sim.Classify(before.Action)
		return !slices.ContainsFunc(inRun, func(m actions.Miss) bool {
			other, _ := sim.Classify(m.Action)
			return m.Time == before.Time && other == kind
		})
	})
}

// missedFaults returns a line for the first fault that has acted in no run, or nil.
func (c *coverage) missedFaults() []string {
	if len(c.missed) == 0 {
		return nil
	}
	first := c.missed[0]
	return []string{fmt.Sprintf("the fault %q at %v had no effect in any run: %s", first.Action, first.Time, first.Why)}
}
