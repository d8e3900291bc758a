package scenario

import (
	"slices"

	"lightcone/internal/release"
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

// raftLeaseInvariant names the property that release.CheckedLeases has added (TestDigestsOfRepros).
const raftLeaseInvariant = "leases are exclusive within the drift bound"

// checkableProperties leaves out the properties that a replaced disk violates by itself, unless the scenario chooses its checks.
// They would end the run before it shows what the clients lose. Earlier defaults also lack Raft's invariant on leases, which
// would end a saved run before its recorded failure.
func (s *Scenario) checkableProperties(in declare.Instance) []sim.Property {
	var omitted []string
	if s.replacesDisks() && release.RunsPastLostDisks.AppliesTo(s.Defaults) {
		omitted = slices.Clone(in.NeedDisks)
	}
	if !release.CheckedLeases.AppliesTo(s.Defaults) {
		omitted = append(omitted, raftLeaseInvariant)
	}
	if s.Checks != nil || omitted == nil {
		return in.Properties
	}
	return slices.DeleteFunc(slices.Clone(in.Properties), func(p sim.Property) bool { return slices.Contains(omitted, p.Name) })
}
