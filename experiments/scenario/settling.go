package scenario

import (
	"fmt"
	"slices"
	"time"

	"lightcone/internal/analysis/meter"
	"lightcone/internal/search/hunted"
	"lightcone/models/clock"
	"lightcone/models/fault"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/check"
)

// settled repeats the run, and reports whether the replicas had enough time to converge. Because that is expensive, it
// is called only when a check of the replicas' final states is about to fail.
func (p *Plan) settled() bool {
	s := meter.NewSettling(p.Scenario.NodeCount(), p.Instance.Serving)
	s.Apart = clock.Synchronises
	return p.rerunWith(s) && s.Settled()
}

// rerunWith repeats the run with one observer, and reports whether it could.
func (p *Plan) rerunWith(observer sim.Observer) bool {
	again, err := p.Again()
	if err != nil {
		return false
	}
	again.Config.New = p.Config.New
	again.Config.Observers = append([]sim.Observer{observer}, p.probes...)
	w, err := sim.New(again.Config)
	if err != nil {
		return false
	}
	if b, ok := observer.(declare.Beginner); ok {
		b.Begin(w.View())
	}
	w.Run()
	return true
}

// lately is the grace period at the end of a run: writes made during it need not have reached the replicas.
const lately = time.Second

// Advice for a check that is undecided because the replicas had no time to converge.
const (
	afterRepair = "; to decide this, let the run continue for a few seconds after the last repair"
	afterWrites = "; to decide this, let the run continue for a few seconds after the last write (clients.workload.operations ends the writes)"
)

// unsettled returns an obvious reason why the replicas may not have converged yet, with advice, or "" if there is none.
func (o *Outcome) unsettled(v sim.View) string {
	if why := o.faultyServer(v); why != "" {
		return why + afterRepair
	}
	if last := o.History.LastWrite(); last >= 0 && v.Now().Sub(last) < lately {
		return fmt.Sprintf("clients wrote until %v", last) + afterWrites
	}
	return ""
}

// checkWith runs a history check. A check that inspects the replicas reports missing data only if they had time to
// receive it.
func (o *Outcome) checkWith(c check.Check, options check.Options, v sim.View) check.Report {
	if c.ComparesReplicas() && o.Plan.Scenario.System() == nil {
		const missing = `"convergence" checked nothing, since all replicas were empty in every run; check that writes reach them`
		hunted.Of(v).Goal(missing).Reached = o.hasData(options.Replicas, v)
	}
	if r := o.Plan.Instance.Replication; c.ComparesReplicas() && r != nil {
		return meter.Convergence(r, v, o.Plan.rerunWith)
	}
	if c.ComparesReplicas() && len(options.Replicas) == 1 && o.Plan.Scenario.NodeCount() > 1 {
		return check.Report{Name: c.Name, Detail: "only " + options.Replicas[0].Name + " is up, so there is nothing to compare" + afterRepair}
	}
	// If the protocol promises effects-once, every replica has all acknowledged writes at all times.
	if slices.Contains(o.Plan.Instance.Promises, "effects-once") || !c.InspectsReplicas() {
		return c.Run(o.History, options)
	}
	options.Unsettled = o.unsettled(v)
	r := c.Run(o.History, options)
	if r.Verdict != check.Violated || options.Unsettled != "" {
		return r
	}
	options.Unsettled = "the servers have exchanged few messages since the last write and the last fault" + afterWrites
	if behind := c.Run(o.History, options); behind.Verdict != check.Violated && !o.Plan.settled() {
		return behind
	}
	return r
}

// hasData reports whether some replica holds a key. stored are the replicas of a protocol without Instance.Replication.
func (o *Outcome) hasData(stored []check.Replica, v sim.View) bool {
	r := o.Plan.Instance.Replication
	if r == nil {
		return slices.ContainsFunc(stored, func(replica check.Replica) bool { return len(replica.State) > 0 })
	}
	return slices.ContainsFunc(r.Sets(v), func(set declare.ReplicaSet) bool {
		return slices.ContainsFunc(set.Nodes, func(id sim.NodeID) bool { return v.Up(id) && len(set.State(id)) > 0 })
	})
}

// faultyServer describes a server that is faulty at the end of the run, or returns "" if there is none.
func (o *Outcome) faultyServer(v sim.View) string {
	servers := o.Plan.Scenario.NodeCount()
	for id := range sim.NodeID(servers) {
		switch {
		case !v.Up(id):
			return fmt.Sprintf("%v is down", id)
		case v.Paused(id):
			return fmt.Sprintf("%v is paused", id)
		}
	}
	for id := range sim.NodeID(servers) {
		for other := range id {
			if !v.Reaches(id, other) {
				return fmt.Sprintf("%v and %v are cut off from each other", other, id)
			}
		}
	}
	for _, span := range o.Plan.Happened().Troubles(servers, v.Now(), fault.AnyTrouble) {
		if span.To == sim.Never {
			return fmt.Sprintf("%v has been faulty since %v", span.Node, span.From)
		}
	}
	return ""
}
