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
	Relapses      int      // the outages that began in the measured period, or long after the latest fault or repair
	DownShare     float64  // of the measured period, or of the whole case if it has earlier relapses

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
	faults := o.Plan.Happened()
	troubles := faults.Troubles(len(r.layout.Servers), o.Result.Now, fault.AnyTrouble)
	failover := failoverTimeouts * r.pace.expiry
	unsettled := measured
	for _, outage := range record.Report.Outages {
		if outage.To <= start {
			continue
		}
		explains := func(change sim.At) bool { return outage.From.Sub(change.Time).Abs() <= failover }
		switch {
		case outage.From >= measured.From:
			s.Relapses++
		case !slices.ContainsFunc(faults, explains):
			s.Relapses++
			unsettled.From = start
		}
		if outage.Open && outage.Length() >= measured.Length()/2 {
			s.StaysDown = true
		}
		if r.awaitsRepair(outage.Span, faults, troubles) {
			s.AwaitsRepair = true
		}
	}
	s.DownShare = record.Report.DownIn(unsettled).Seconds() / unsettled.Length().Seconds()

	for _, site := range record.Unserved {
		longest := record.LongestAt(site, r.layout)
		for _, stall := range site.Stalls {
			if r.isLeftBehind(site.Name, faults, stall.From.Add(stall.Length()/2)) {
				longest = max(longest, stall.Length())
			}
		}
		if longest > min(failover+r.pace.patience, measured.Length()) {
			s.UnservedSites = append(s.UnservedSites, site.Name)
		}
	}
	hitsOnlyLeader := len(troubles) == 1 && troubles[0].Node == leader && !r.has("crash") && !r.has("partition")
	s.KeepsFaultyLeader = hitsOnlyLeader && record.End.Leader == leader && len(r.replicas()) > 1
	return s
}

// isLeftBehind reports whether a site is one of two, and no partition names it at a time. Cutting off one of two sites also isolates
// the other, whose clients must still be served.
func (p *point) isLeftBehind(site string, faults fault.Plan, at sim.Time) bool {
	client := sim.NodeID(p.layout.ClientsIn(site)[0])
	var cuts []string
	for _, change := range faults {
		if change.Time > at {
			continue
		}
		switch action := change.Action.(type) {
		case sim.Cut:
			if slices.Contains(action.From, client) {
				cuts = append(cuts, action.Name)
			}
		case sim.Heal:
			cuts = slices.DeleteFunc(cuts, func(name string) bool { return action.Name == "" || action.Name == name })
		}
	}
	return len(p.sites()) == 2 && len(cuts) == 0
}

// awaitsRepair reports whether an outage lasted until a repair. A restart may be quicker than the failover that would have
// ended the outage, and does not count then.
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
		canFailOver := r.calm.Declaration().LeadingRole() != "" && faulty <= 1 && len(r.replicas()) > 1
		if majority := r.instance.Majority; majority > 0 {
			canFailOver = r.left(Case{})-faulty >= majority
		}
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
