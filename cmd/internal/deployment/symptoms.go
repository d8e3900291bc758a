package deployment

import (
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// symptoms is what the record of outages shows about a run of a further case.
type symptoms struct {
	StaysDown     bool     // through most of the measured period, and at the end
	AwaitsRepair  bool     // an outage ended only after a repair
	UnservedSites []string // their clients got nothing for longer than a failover, although they were not cut off
	Relapses      int      // the outages that began in the measured period
	DownShare     float64  // of the measured period

	KeepsFaultyLeader bool // a lasting fault other than a crash hit the leader, and no other server has led since
}

// leastRelapses is the number of outages from which a service counts as unstable. One may be a late failover.
const leastRelapses = 2

// failoverTimeouts is how many of its longest timeouts a protocol may need for an ordinary failover.
const failoverTimeouts = 3

// symptomsOf reads the outages of a run whose faults began at start, when the given server led.
func (r furtherRunner) symptomsOf(o *scenario.Outcome, start sim.Time, measured measure.Span, leader sim.NodeID) (s symptoms) {
	record := o.Outages()
	if record.Report == nil {
		return s
	}
	troubles := o.Plan.Happened().Troubles(len(r.layout.Servers), o.Result.Now, fault.AnyTrouble)
	for _, outage := range record.Report.Outages {
		if outage.To <= start {
			continue
		}
		if outage.From >= measured.From {
			s.Relapses++
		}
		if outage.Open && outage.Length() >= measured.Length()/2 {
			s.StaysDown = true
		}
		if r.period() == 0 && r.awaitsRepair(outage.Span, o.Plan.Happened(), troubles) {
			s.AwaitsRepair = true
		}
	}
	s.DownShare = record.Report.DownIn(measured).Seconds() / measured.Length().Seconds()

	for _, site := range record.Unserved {
		if record.LongestAt(site, r.layout) > min(failoverTimeouts*r.pace.expiry+r.pace.patience, measured.Length()) {
			s.UnservedSites = append(s.UnservedSites, site.Name)
		}
	}
	hitsOnlyLeader := len(troubles) == 1 && troubles[0].Node == leader
	s.KeepsFaultyLeader = hitsOnlyLeader && record.End.Leader == leader && !r.has("crash") && !r.has("partition")
	return s
}

// awaitsRepair reports whether an outage lasted until a repair. A restart of one server may be quicker than the failover that
// would have replaced it, and does not count then.
func (r furtherRunner) awaitsRepair(outage measure.Span, faults fault.Plan, troubles fault.Intervals) bool {
	if isBlip := outage.Length() < min(r.pace.expiry, r.pace.timeout)/10; isBlip { // such as a disk that is swapped at once
		return false
	}
	return slices.ContainsFunc(faults, func(change sim.At) bool {
		if !isRepair(change.Action) || change.Time <= outage.From || change.Time > outage.To {
			return false
		}
		faulty := 0
		for _, trouble := range troubles {
			if trouble.From < change.Time && change.Time <= trouble.To {
				faulty++
			}
		}
		canFailOver := r.calm.Declaration().LeadingRole() != "" && faulty <= 1 && r.left(Case{})-faulty >= max(r.instance.Majority, 1)
		return !canFailOver || change.Time.Sub(outage.From) > failoverTimeouts*r.pace.expiry
	})
}

func isRepair(action sim.Action) bool {
	switch action.(type) {
	case sim.Recover, sim.Resume, sim.Heal:
		return true
	}
	return false
}
