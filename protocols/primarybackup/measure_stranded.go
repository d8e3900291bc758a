package primarybackup

import (
	"math"
	"slices"

	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// SetGoneServers sets the function that lists the servers that never return. A scenario calls it before the run.
func (w *failoverWatch) SetGoneServers(gone func(end sim.View) []sim.NodeID) { w.goneServers = gone }

// lossMetrics returns the lost writes and the recovery point. r has those of the latest primary's log. If that log is itself
// gone, the log of the server that would take over counts instead.
func (w *failoverWatch) lossMetrics(end sim.View, r Report) (lost, recoveryPoint declare.Measure) {
	var gone []sim.NodeID
	if w.goneServers != nil {
		gone = w.goneServers(end)
	}
	isUncertain := false
	if w.hasLostLatestLog(end, gone) {
		heir := w.heir(end)
		left := w.losses // a copy, since the run may go on
		left.firstAcks = slices.Clone(left.firstAcks)
		left.log = slices.Clone(left.log)
		var log []Span
		if heir != nil {
			log = heir.spans()
		}
		left.switchPrimary(log, w.stoppedAt)
		count, reach := left.count()
		hasPrimary := heir != nil && w.stillLeads(heir)
		isUncertain = count > r.Lost && !hasPrimary && w.awaitsReplica(end, gone)
		if !isUncertain {
			r.Lost = count
			r.Reach = reach
		}
	}

	isLosing := r.Lost > 0 && w.keepsLosing(measure.Span{From: w.warmUpEnd, To: end.Now()})
	lost = declare.Count(declare.WritesLost, "writes", r.Lost)
	recoveryPoint = declare.Duration("recovery point", "s", measure.Length{Duration: r.Reach, AtLeast: isLosing})
	const reason = "a server that is down may have writes that the running ones lack"
	switch {
	case isUncertain && r.Lost == 0:
		lost.Value = math.NaN()
		lost.Note = "lost writes are not counted, since " + reason
		recoveryPoint.Value = math.NaN()
	case isUncertain:
		lost.Above = true // the value is a lower bound
		lost.Note = "more writes may be lost than were counted, since " + reason
	}
	return lost, recoveryPoint
}

// hasLostLatestLog reports whether the latest primary never returns, or has failed and may have lost its disk.
func (w *Watch) hasLostLatestLog(end sim.View, gone []sim.NodeID) bool {
	id := w.latestPrimary
	if id == sim.Nobody {
		return false
	}
	hasCrashed := w.nodes[id].firstView == 0
	return slices.Contains(gone, id) || hasCrashed && end.LostData(id)
}

// heir returns the running replica whose log the service would continue with, or nil if none is running. That is an earlier
// primary that still leads, as it can with naive failover, or else the replica whose log ends last.
func (w *Watch) heir(end sim.View) (best *Replica) {
	for id := range sim.NodeID(len(w.nodes)) {
		p, ok := end.Process(id).(*Replica)
		switch {
		case !ok:
		case best == nil:
			best = p
		case w.stillLeads(p) != w.stillLeads(best):
			if w.stillLeads(p) {
				best = p
			}
		case best.log.end().less(p.log.end()):
			best = p
		}
	}
	return best
}

// stillLeads reports whether a replica is a primary that can go on. Under a view service, one that has been replaced only does
// not know yet, because it is paused or cut off.
func (w *Watch) stillLeads(p *Replica) bool {
	return p.role == Primary && (p.cfg.Failover == Naive || p.view.Number >= w.latestView)
}

// awaitsReplica reports whether a replica is down that may return.
func (w *Watch) awaitsReplica(end sim.View, gone []sim.NodeID) bool {
	for id := range sim.NodeID(len(w.nodes)) {
		if w.nodes[id].isReplica && !end.Up(id) && !slices.Contains(gone, id) {
			return true
		}
	}
	return false
}
