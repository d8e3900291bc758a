package deployment

import (
	"cmp"
	"slices"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/outage"
	"lightcone/internal/input/actions"
	"lightcone/models/fault"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// symptoms is what the record of outages shows about a run of a further case.
type symptoms struct {
	StaysDown    bool          // through most of the measured period, and at the end
	AwaitsRepair bool          // an outage that no failover could have ended lasted until a repair
	UntilRepair  time.Duration // the longest time from the start of an outage to a repair during it
	SiteStalls   []siteStall
	Relapses     int     // the outages that follow no fault
	DownShare    float64 // of the measured period, or of the whole case if it has earlier relapses

	KeepsFaultyLeader bool // a lasting fault other than a crash hit the leader, and no other server has led since
}

// A siteStall is the longest time in which the clients of a site got nothing, although they were not cut off.
type siteStall struct {
	Site   string
	Length time.Duration
}

// minRelapses is the number of relapses that neither a late failover nor a few lost messages explain.
const minRelapses = 2

// failoverTimeouts is how many of its longest timeouts a protocol may need to react to a fault.
const failoverTimeouts = 3

// symptomsOf reads the outages of a run whose faults began at start, when the given server led.
func (r furtherRunner) symptomsOf(o *scenario.Outcome, start sim.Time, measured measure.Span, leader sim.NodeID) (s symptoms, err error) {
	record := o.Outages()
	if record.Report == nil {
		return s, nil
	}
	var repairs []sim.Time
	faults := o.Plan.Happened()
	faultSpans := faults.Troubles(len(r.layout.Servers), o.Result.Now, fault.AnyTrouble)
	unsettled := measured
	for _, outage := range record.Report.Outages {
		if outage.To <= start {
			continue
		}
		if !r.followsFault(outage.From, faults, measured) {
			s.Relapses++
			if outage.From < measured.From {
				unsettled.From = start
			}
		}
		if outage.Open && outage.Length() >= measured.Length()/2 {
			s.StaysDown = true
		}
		for _, repair := range r.repairsDuring(outage.Span, faults) {
			s.UntilRepair = max(s.UntilRepair, repair.Sub(outage.From))
			repairs = append(repairs, repair)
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
		s.SiteStalls = append(s.SiteStalls, siteStall{site.Name, longest})
	}
	hitsOnlyLeader := len(faultSpans) == 1 && faultSpans[0].Node == leader && !r.has("crash") && !r.has("partition")
	s.KeepsFaultyLeader = hitsOnlyLeader && record.End.Leader == leader && len(r.replicas()) > 1
	s.AwaitsRepair, err = r.needsAny(o, repairs)
	return s, err
}

// followsFault reports whether a fault or a repair explains an outage that began at some time.
func (r furtherRunner) followsFault(began sim.Time, faults fault.Plan, measured measure.Span) bool {
	if len(faults) == 0 {
		return false
	}
	// A stall begins with the last success, so its cause may come a little later.
	distance := func(change sim.At) time.Duration { return began.Sub(change.Time).Abs() }
	closest := slices.MinFunc(faults, func(a, b sim.At) int { return cmp.Compare(distance(a), distance(b)) })
	if distance(closest) > failoverTimeouts*r.pace.expiry {
		return false
	}
	if began < measured.From {
		return true
	}
	// Only periodic faults reach the measured period. Each round of the user's fault may cost a failover, but the return of a link
	// should cost nothing. The periodic case of further.yaml asks whether the service stops depending on a faulty follower.
	_, isHeal := closest.Action.(sim.Heal)
	return r.name == givenCase && r.period() > 0 && !isHeal
}

// isLeftBehind reports whether a site is one of two, and no partition names it at a time. Cutting off one of two sites also isolates
// the other, whose clients must still be served.
func (p *point) isLeftBehind(site string, faults fault.Plan, at sim.Time) bool {
	client := sim.NodeID(p.layout.ClientsIn(site)[0])
	namesSite := func(c sim.Cut) bool { return slices.Contains(c.From, client) }
	return len(p.sites()) == 2 && !slices.ContainsFunc(actions.ActiveCuts(faults.Schedule(), at), namesSite)
}

// repairsDuring returns the times of the repairs that an outage has waited for.
func (r furtherRunner) repairsDuring(outage measure.Span, faults fault.Plan) (times []sim.Time) {
	if isBlip := outage.Length() < min(r.pace.expiry, r.pace.timeout)/10; isBlip { // such as a disk that is swapped at once
		return nil
	}
	for _, change := range faults {
		if isRepair(change.Action) && outage.From < change.Time && change.Time <= outage.To {
			times = append(times, change.Time)
		}
	}
	return times
}

// needsAny reports whether the service could not have failed over just before one of some repairs. A restart may be quicker than the
// failover that would have ended the outage, so it repeats the run, and asks the protocol.
func (r furtherRunner) needsAny(o *scenario.Outcome, repairs []sim.Time) (bool, error) {
	if len(repairs) == 0 {
		return false, nil
	}
	plan, err := o.Plan.Scenario.Plan(o.Plan.Seed)
	if err != nil {
		return false, err
	}
	lacks := func(v sim.View) (cause, detail string) { return r.lacking(&plan.Instance, v), "" }
	needsRepair := make([]bool, len(repairs))
	var questions sim.Schedule
	for i, repair := range repairs {
		questions = append(questions, sim.At{Time: repair - 1, Action: diagnosis{lacks, &needsRepair[i]}})
	}
	plan.Config.Faults = append(plan.Config.Faults, questions)
	plan.Config.Until = slices.Max(repairs)
	plan.Config.Properties = nil // the first run has checked them
	_, err = plan.Execute(scenario.Execution{Quick: true, Watch: r.watch})
	return slices.Contains(needsRepair, true), err
}

// lacking names what keeps the service down until a repair, or returns "" if it may fail over.
func (p *point) lacking(in *declare.Instance, v sim.View) string {
	if in.Lacks != nil || in.Majority > 0 {
		return (&outage.Service{Instance: in, Servers: len(p.layout.Servers), View: &v}).Lacking().Name
	}
	// This protocol does not say, so only a leader with a working replica can be replaced.
	works := func(node int) bool { return v.Works(sim.NodeID(node)) }
	if p.calm.Declaration().LeadingRole() == "" || len(p.replicas()) < 2 || !slices.ContainsFunc(p.replicas(), works) {
		return "no replica to take over"
	}
	return ""
}

func isRepair(action sim.Action) bool {
	switch action.(type) {
	case sim.Recover, sim.Resume, sim.Heal:
		return true
	}
	return false
}
