package contention

import (
	"slices"

	"lightcone/protocols/declare"
)

// warnings lists the parameters that the chosen mode ignores.
func (p Params) warnings() []declare.Warning {
	mode := "with policy: " + p.Policy
	return slices.Concat(
		declare.IgnoredIf(p.Policy == "none", mode, "base", "cap"),
		declare.IgnoredIf(p.Policy == "fixed", mode, "cap"),
	)
}
