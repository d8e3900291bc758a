package scenario

import (
	"slices"

	"lightcone/models/fault"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// replacesDisks reports whether a fault of the scenario gives a server an empty or an old disk.
func (s *Scenario) replacesDisks() bool {
	replaces := func(kind string) bool { return kind == fault.DiskLost.String() || kind == fault.DiskOld.String() }
	if s.Domains != nil && slices.ContainsFunc(s.Domains.Levels, func(l DomainLevel) bool { return replaces(l.Kind) }) {
		return true
	}
	return slices.ContainsFunc(s.Faults, func(f Fault) bool { return replaces(f.Kind) })
}

// checkableProperties leaves out the properties that a replaced disk violates by itself, unless the scenario chooses its checks.
// They would end the run before it shows what the clients lose.
func (s *Scenario) checkableProperties(in declare.Instance) []sim.Property {
	if s.Checks != nil || !s.replacesDisks() {
		return in.Properties
	}
	return slices.DeleteFunc(slices.Clone(in.Properties), func(p sim.Property) bool { return slices.Contains(in.NeedDisks, p.Name) })
}
