package meter

import (
	"fmt"
	"time"

	"lightcone/internal/text/prose"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
)

// Convergence checks that the replicas of each set hold the same data at the end of a run. A difference is a violation
// only if the replicas had time to remove it. To find that out, Convergence calls rerun, which must repeat the run with
// the observer and report whether it could.
func Convergence(r *declare.Replication, end sim.View, rerun func(sim.Observer) bool) check.Report {
	report := check.Report{Name: "convergence", Verdict: check.Holds}
	sets := r.Sets(end)
	for _, set := range sets {
		options := check.Options{Replicas: running(set, end), Unsettled: separated(set, end)}
		if options.Unsettled == "" && r.MayDiffer != nil {
			options.Unsettled = r.MayDiffer(end)
		}
		next := check.Convergence(nil, options)
		if next.Verdict == check.Violated {
			options.Unsettled = tooSoon(r, end, rerun)
			return check.Convergence(nil, options)
		}
		if len(options.Replicas) < 2 && len(options.Replicas) < len(set.Nodes) {
			next.Verdict = check.Undecided
			next.Detail = "there is nothing to compare: " + options.Unsettled
		}
		if report.Verdict == check.Holds {
			report = next
		}
	}
	if report.Verdict == check.Holds && len(sets) > 1 {
		report.Detail = "the running replicas agree in each of " + prose.Count(len(sets), "key range")
	}
	return report
}

// running returns the states of the replicas that are up.
func running(set declare.ReplicaSet, v sim.View) []check.Replica {
	var replicas []check.Replica
	for _, id := range set.Nodes {
		if v.Up(id) {
			replicas = append(replicas, check.Replica{Name: id.String(), State: set.State(id)})
		}
	}
	return replicas
}

// separated describes a fault that keeps the replicas apart, or returns "".
func separated(set declare.ReplicaSet, v sim.View) string {
	const advice = "; to decide this, let the run continue after the last repair"
	for i, id := range set.Nodes {
		if !v.Up(id) {
			return fmt.Sprintf("%v is down", id) + advice
		}
		for _, other := range set.Nodes[:i] {
			if !v.Reaches(id, other) {
				return fmt.Sprintf("%v and %v cannot reach each other", other, id) + advice
			}
		}
	}
	return ""
}

// repairHops bounds the consecutive messages of one repair, such as the descent of a Merkle tree. Passing the result on
// may take another message for each node.
const repairHops = 20

// tooSoon says why the run ended before the replicas had to agree, or returns "" if they had enough time.
func tooSoon(r *declare.Replication, end sim.View, rerun func(sim.Observer) bool) string {
	q := &quietPeriod{sent: map[uint64]sim.Time{}}
	if !rerun(q) {
		return "the run could not be repeated to see whether they had time to agree"
	}
	for _, sent := range q.sent { //det:ok a maximum does not depend on the order
		q.noteDelay(sent, end.Now())
	}
	hops := time.Duration(repairHops + end.Nodes())
	needed := r.Repair + hops*q.delay
	if end.Now().Sub(q.since) > needed {
		return ""
	}
	return fmt.Sprintf("the last write, fault or lost message was at %v; to decide this, let the run continue for more than %v "+
		"after that (clients.workload.operations ends the writes)", q.since, needed.Round(time.Millisecond))
}

// quietPeriod observes the final part of a run, in which nothing is written, no fault starts or ends, and no message is
// lost.
type quietPeriod struct {
	since sim.Time
	delay time.Duration       // the longest time that a message was in flight during the period
	sent  map[uint64]sim.Time // when each message in flight was sent, by its send event
}

func (q *quietPeriod) Observe(e *sim.Event) {
	switch e.Kind {
	case sim.Send:
		q.sent[e.ID] = e.Time
	case sim.Deliver, sim.Drop:
		if sent, ok := q.sent[e.Link]; ok {
			q.noteDelay(sent, e.Time)
			delete(q.sent, e.Link)
		}
	}
	request, isRequest := e.Value.(kv.Request)
	writes := e.Kind == sim.Durable || isRequest && request.Op.Kind.Writes()
	if writes || e.Kind == sim.Drop || e.Kind.Fault() {
		q.since = e.Time
		q.delay = 0
	}
}

func (q *quietPeriod) noteDelay(sent, now sim.Time) {
	q.delay = max(q.delay, now.Sub(max(sent, q.since)))
}
