package etcdraft

import "lightcone/protocols/declare"

// assumptions returns the failure model. The library counts a lease in ticks, which a pause or a clock fault distorts.
func (p Params) assumptions() declare.Assumptions {
	if ReadMode(p.Reads) == ReadLease {
		return declare.Benign(declare.Pauses, declare.ClockFaults)
	}
	return declare.Benign()
}
