package hunt

import (
	"fmt"

	"lightcone/experiments/scenario"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/shrink"
)

// maxShrinkRuns is the run budget of Shrink.
const maxShrinkRuns = 1000

// Shrink removes faults from a run for as long as the given check still fails, until no more can be removed. A fault
// and its repair, such as a crash and its recovery, are removed together. The minimized run is then executed with x. It
// is an error if the check does not fail in the original run.
func Shrink(s *scenario.Scenario, seed uint64, check string, x scenario.Execution) (*Shrunk, error) {
	return fewestFaults(s, seed, check, x, maxShrinkRuns, nil)
}

// fewestFaults is like Shrink, but the argument most sets the budget of runs. progress may be nil.
func fewestFaults(s *scenario.Scenario, seed uint64, check string, x scenario.Execution, most int, progress ShrinkProgress) (*Shrunk, error) {
	whole, err := s.Plan(seed)
	if err != nil {
		return nil, err
	}
	all := shrink.Outages(whole.Faults)
	h := &shrinking{scenario: s, seed: seed, check: check, strict: x.Strict, watch: x.Watch, most: most}
	result := func(kept [][]int, x scenario.Execution) (*Shrunk, error) {
		p, err := h.plan(kept)
		if err != nil {
			return nil, err
		}
		o, err := p.Execute(x)
		if err != nil {
			return nil, err
		}
		return &Shrunk{Outcome: o, Check: check, Of: len(all), Left: len(kept), Runs: h.runs, Most: most}, nil
	}
	fails := func(kept [][]int) bool {
		failed := h.fails(kept)
		if progress != nil {
			var best *Shrunk
			if failed {
				best, _ = result(kept, scenario.Execution{Strict: x.Strict}) // the final result reports any error
			}
			progress.Shrinking(h.runs, best)
		}
		return failed
	}
	if !fails(all) && h.err == nil {
		return nil, fmt.Errorf("experiments: check is %q, want the first check that fails with seed %d", check, seed)
	}
	left := shrink.Fewest(all, fails)
	if h.err != nil {
		return nil, h.err
	}
	return result(left, x)
}

// shrinking holds the state of Shrink.
type shrinking struct {
	scenario *scenario.Scenario
	seed     uint64
	check    string
	strict   bool
	watch    scenario.Watch
	most     int // the run budget
	runs     int
	err      error
}

// plan returns the run with only the kept faults.
func (h *shrinking) plan(kept [][]int) (*scenario.Plan, error) {
	p, err := h.scenario.Plan(h.seed)
	if err != nil {
		return nil, err
	}
	keep := make([]bool, len(p.Faults))
	for _, o := range kept {
		for _, i := range o {
			keep[i] = true
		}
	}
	var without []string
	for i, e := range p.Faults {
		if !keep[i] {
			without = append(without, fault.Line(e))
		}
	}
	return p, p.Without(without...)
}

// fails reports whether the check still fails with only the kept faults. It returns false once the budget is spent.
func (h *shrinking) fails(kept [][]int) bool {
	if h.err != nil || h.runs >= h.most {
		return false
	}
	h.runs++
	p, err := h.plan(kept)
	if err != nil {
		h.err = err
		return false
	}
	o, err := p.Execute(scenario.Execution{Strict: h.strict, Quick: true, Watch: h.watch})
	if err != nil {
		h.err = err
		return false
	}
	first := scenario.FirstFailed(o.Verdicts, sim.Undecided)
	return scenario.Failed(first.Verdict) && first.Name == h.check
}
