package notes

import (
	"fmt"
	"slices"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/input/actions"
	"lightcone/models/fault"
	"lightcone/sim"
)

// SkippedFaults returns a warning if the plan of an agenda lacks faults with fixed times before end, because they would have
// exceeded the budget.
func SkippedFaults(agenda *fault.Agenda, plan fault.Plan, end sim.Time) []caveats.Note {
	if agenda.Budget.F == 0 {
		return nil
	}
	var skipped fault.Plan
	for _, spec := range agenda.Faults {
		for _, e := range fixedStarts(agenda, spec) {
			isPlanned := slices.ContainsFunc(plan, func(p sim.At) bool { return p.Time == e.Time && effect(p.Action) == effect(e.Action) })
			if !isPlanned && e.Time <= end {
				skipped = append(skipped, e)
			}
		}
	}
	if len(skipped) == 0 {
		return nil
	}
	const reason = "it would have exceeded budget.f"
	first := fault.Merge(skipped)[0]
	text := fmt.Sprintf("%q never happened: %s", fault.Line(first), reason)
	if len(skipped) > 1 {
		text += fmt.Sprintf(" (the first of %d such faults)", len(skipped))
	}
	return []caveats.Note{caveats.New(caveats.Setup, text).
		CountedAs("a fault with a fixed time was not injected, since " + reason).
		Unless("give the fault another time, or raise budget.f")}
}

// fixedStarts returns the entries that start one of the agenda's faults if nothing limits it. A recurring fault has none.
func fixedStarts(agenda *fault.Agenda, spec fault.Spec) fault.Plan {
	if spec.At == nil {
		return nil
	}
	alone := *agenda
	alone.Faults = []fault.Spec{spec}
	alone.Laws = nil
	alone.Budget = fault.Budget{}
	const anySeed = 0
	plan, _ := alone.Draw(anySeed) // only a heal is invalid without the other faults, and no budget skips one
	return slices.DeleteFunc(plan, func(e sim.At) bool {
		_, isHeal := e.Action.(sim.Heal)
		return isHeal || actions.EndsCause(e.Action)
	})
}

// effect describes an action without its name, which depends on the fault's place in the list, and without the deadline that
// a budget gives to a fault on a role.
func effect(a sim.Action) string {
	var roles []string
	if byRole, ok := a.(fault.ByRole); ok {
		a = byRole.Sample()
		roles = byRole.Roles()
	}
	unnamed := actions.Renamed(a, func(string) string { return "" })
	return fmt.Sprint(unnamed, roles)
}
