package abd

import (
	"slices"

	"lightcone/protocols/declare"
)

// warnings lists the parameters that the chosen mode ignores.
func (p Params) warnings() []declare.Warning {
	mode := "with quorums: " + p.Quorums
	return slices.Concat(
		declare.IgnoredIf(p.Quorums != "weighted", mode, "votes", "read", "write"),
		declare.IgnoredIf(p.Quorums != "grid", mode, "columns"),
		declare.IgnoredIf(p.Writers == "single", "with writers: single", "home"),
	)
}
