package raft

import (
	"slices"

	"lightcone/protocols/declare"
)

// assumptions returns the failure model. Only leases depend on clocks.
func (p Params) assumptions() declare.Assumptions {
	if ReadMode(p.Reads) == ReadLease {
		return declare.Benign().WithMaxDrift(p.DriftBound)
	}
	return declare.Benign()
}

// warnings lists the parameters that the chosen mode ignores.
func (p Params) warnings() []declare.Warning {
	return slices.Concat(
		declare.IgnoredIf(ReadMode(p.Reads) != ReadLease, "with reads: "+p.Reads, "drift-bound", "lease-margin"),
		declare.IgnoredIf(p.SnapshotEvery == 0, "without snapshot-every", "snapshot-keep", "snapshot-chunk"),
	)
}
