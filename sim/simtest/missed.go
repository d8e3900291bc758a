package simtest

import (
	"fmt"
	"slices"

	"lightcone/internal/input/actions"
	"lightcone/sim"
)

// This file finds the faults of Run that have a fixed time, and never act.

// fixedPlans returns the actions with fixed times of each fault that has any: a sim.Schedule, or a fault.Model with a Once.
func fixedPlans(faults []sim.Fault) (plans []sim.Schedule) {
	for _, f := range faults {
		switch f := f.(type) {
		case sim.Schedule:
			plans = append(plans, f)
		case interface{ Scheduled() sim.Schedule }:
			plans = append(plans, f.Scheduled())
		}
	}
	return plans
}

// fixedFaults is what has become of the faults with fixed times in some runs.
type fixedFaults struct {
	missed   []actions.Miss  // in each of the runs; the node may differ, as when Options.Vary takes it from the seed
	examples []actions.Miss  // one that was missed in some run, for each kind
	hasActed map[string]bool // by kind: whether some fault of that kind has acted in some run
}

func kindOf(a sim.Action) string {
	name, _ := sim.Classify(a)
	return name
}

// fixedFaultsOf examines a finished run, which effects has observed.
func fixedFaultsOf(cfg *sim.Config, effects *actions.Effects, r *sim.Result) fixedFaults {
	f := fixedFaults{hasActed: map[string]bool{}}
	usage := actions.Usage{Stats: r.Stats, WritesTakeTime: cfg.Disk != nil}
	acted := map[string]int{}
	for _, plan := range fixedPlans(cfg.Faults) {
		f.missed = append(f.missed, effects.Missed(plan, r.Now)...)
		for _, e := range plan {
			acted[kindOf(e.Action)]++
			if why := usage.Lacks(e.Action); why != "" && e.Time <= r.Now {
				f.missed = append(f.missed, actions.Miss{At: e, Why: why})
			}
		}
	}
	for _, m := range f.missed {
		acted[kindOf(m.Action)]--
	}
	for kind, count := range acted {
		f.hasActed[kind] = count > 0
	}
	return f
}

// add adds one run. The first run must have isFirst set.
func (f *fixedFaults) add(run fixedFaults, isFirst bool) {
	if isFirst {
		f.missed = slices.Clone(run.missed)
		f.hasActed = map[string]bool{}
	}
	f.missed = slices.DeleteFunc(f.missed, func(before actions.Miss) bool {
		isSame := func(m actions.Miss) bool { return m.Time == before.Time && kindOf(m.Action) == kindOf(before.Action) }
		return !slices.ContainsFunc(run.missed, isSame)
	})
	for _, m := range run.missed {
		if _, isKnown := f.hasActed[kindOf(m.Action)]; !isKnown {
			f.examples = append(f.examples, m)
			f.hasActed[kindOf(m.Action)] = false
		}
	}
	for kind, hasActed := range run.hasActed {
		f.hasActed[kind] = f.hasActed[kind] || hasActed
	}
}

// doubts returns a line for the first fault that has acted in no run, or nil. If Options.Vary chooses the times, a fault may
// miss by chance, so it is enough that some fault of its kind has acted.
func (f *fixedFaults) doubts() []string {
	varied := slices.DeleteFunc(slices.Clone(f.examples), func(m actions.Miss) bool { return f.hasActed[kindOf(m.Action)] })
	never := slices.Concat(f.missed, varied)
	if len(never) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("the fault %q at %v had no effect in any run: %s", never[0].Action, never[0].Time, never[0].Why)}
}
