package quorum

import (
	"slices"

	"lightcone/protocols/declare"
)

// assumptions returns the failure model. A tombstone may be deleted only when no older version can still arrive.
func (p Params) assumptions() declare.Assumptions {
	a := declare.Benign()
	a.MaxDelay = p.Grace
	a.DelayParam = "grace"
	a.MaxOutage = p.Grace
	return a
}

// warnings lists the parameters that the chosen mode ignores.
func (p Params) warnings() []declare.Warning {
	return slices.Concat(
		declare.IgnoredIf(p.HandOff == 0, "without hand-off", "hint-every"),
		declare.IgnoredIf(p.HandOff >= p.Timeout && p.Timeout > 0, "unless it is below timeout, at which the coordinator forgets the write", "hand-off"),
		declare.IgnoredIf(!p.hasLevels(), "without a level such as local-quorum", "sites"),
	)
}
