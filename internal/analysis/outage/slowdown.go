package outage

import (
	"slices"

	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// Slowdown is a fault that slows a service without stopping a node.
type Slowdown struct {
	measure.Span
	Name   string // says what is slow, such as "slow disk"
	Action sim.Action
}

// Slowdowns returns the slowdowns of a plan that overlap a span, cut to that span, in the order of their starts.
func Slowdowns(plan fault.Plan, within measure.Span) []Slowdown {
	var all []Slowdown
	for _, at := range plan {
		if name := slowdownName(at.Action); name != "" {
			all = append(all, Slowdown{measure.Span{From: max(at.Time, within.From), To: within.To}, name, at.Action})
		}
		heal, isHeal := at.Action.(sim.Heal)
		for i := 0; isHeal && i < len(all); i++ {
			if heal.Name == "" || heal.Name == all[i].Action.(sim.Condition).Label() {
				all[i].To = min(all[i].To, at.Time)
			}
		}
	}
	return slices.DeleteFunc(all, func(s Slowdown) bool { return s.From >= s.To })
}

// Names returns the names of some slowdowns, each once.
func Names(slowdowns []Slowdown) (names []string) {
	for _, s := range slowdowns {
		if !slices.Contains(names, s.Name) {
			names = append(names, s.Name)
		}
	}
	return names
}

// slowdownName returns "" for an action that is no slowdown.
func slowdownName(action sim.Action) string {
	switch a := action.(type) {
	case sim.SlowDisk:
		return "slow disk"
	case sim.FullDisk:
		return "full or hung disk"
	case sim.Slow:
		return "slow processor"
	case sim.Hold:
		return "slow link"
	case sim.Disturb:
		if a.Delay > 0 || a.Jitter > 0 {
			return "slow link"
		}
	}
	return ""
}
