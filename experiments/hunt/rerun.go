package hunt

import (
	"errors"
	"fmt"
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/sim"
	"lightcone/sim/rerun"
)

// CheckDeterminism is the name of the check that fails when two runs of one seed differ. Its verdict is sim.Nondeterminism.
const CheckDeterminism = "determinism"

// repeat compares reruns of a plan with its outcome. It returns a *rerun.Mismatch if a rerun differs. If check is not
// empty, it compares only that check's verdict.
func repeat(o *scenario.Outcome, check string, x scenario.Execution, log *rerun.Log, times int) error {
	times = min(times, policyOf(o.Plan.Scenario).reruns)
	return rerun.Check(runOf(o, check), log, times, func(observer sim.Observer) (rerun.Run, error) {
		p, err := o.Plan.Again()
		if err != nil {
			return rerun.Run{}, err
		}
		if observer != nil {
			p.Config.Observers = append(p.Config.Observers, observer)
		}
		again, err := execute(p, x)
		if err != nil {
			return rerun.Run{}, err
		}
		return runOf(again, check), nil
	})
}

// runOf returns the results that reruns must reproduce.
func runOf(o *scenario.Outcome, check string) rerun.Run {
	verdicts := slices.DeleteFunc(slices.Clone(o.Verdicts), func(v result.Verdict) bool { return check != "" && v.Name != check })
	r := rerun.Run{Result: o.Result}
	if v := scenario.FirstFailed(verdicts, sim.Undecided); v.Name != "" {
		r.Failure = fmt.Sprintf("%v of %s", v.Verdict, v.Name)
	}
	return r
}

// determinism returns the verdict for a *rerun.Mismatch, and false for any other error.
func determinism(err error) (result.Verdict, bool) {
	m, ok := errors.AsType[*rerun.Mismatch](err)
	if !ok {
		return result.Verdict{}, false
	}
	return result.Verdict{Name: CheckDeterminism, Verdict: sim.Nondeterminism, Detail: m.Error()}, true
}
