package notes

import (
	"fmt"
	"slices"
	"time"

	"lightcone/experiments/scenario/internal/placement"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/outage"
	"lightcone/internal/analysis/runlog"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/brief"
	"lightcone/sim/measure"
)

// FailedTransfer is a Source that finds an operator's request for a transfer after which the leader did not change.
type FailedTransfer struct {
	Log     *runlog.Log
	Role    string
	Servers int
	Timeout time.Duration // the protocol's longest
}

// Caveats returns a note on the first transfer that failed.
func (f FailedTransfer) Caveats(r Run) []caveats.Note {
	takeovers := f.Log.Takeovers()
	unclaimed := slices.Clone(takeovers) // a change of leader fulfills only one request
	for _, change := range r.Faults {
		ask, isAsk := change.Action.(sim.Ask)
		if !isAsk || ask.Operation != placement.Operation || change.Time.Add(f.Timeout) > r.End.Now() {
			continue
		}
		const timeouts = 4 // a successor may have to catch up, be elected, and wait for a lease
		span := measure.Span{From: change.Time, To: change.Time.Add(timeouts * f.Timeout)}
		leader := f.Log.LastElected(span.From)
		staysLeader := len(ask.With) > 0 && ask.With[0] == leader
		if leader == sim.Nobody || staysLeader {
			continue
		}
		follows := func(next runlog.Takeover) bool { return span.From <= next.At && next.At <= span.To }
		fulfills := func(next runlog.Takeover) bool {
			isTarget := len(ask.With) == 0 || ask.With[0] == next.Node
			return ask.Node == leader && follows(next) && isTarget
		}
		if i := slices.IndexFunc(unclaimed, fulfills); i >= 0 {
			unclaimed = slices.Delete(unclaimed, i, i+1)
			continue
		}
		const failed = "a transfer failed"
		note := caveats.New(caveats.Untested, failed+f.reason(ask, span.From, r.Faults)).CountedAs(failed).
			Unless("ask at another time, or remove the request")
		if slices.ContainsFunc(takeovers, follows) {
			return []caveats.Note{note.Detail(": the request at %v did not decide the next %s", brief.Time(span.From), f.Role)}
		}
		return []caveats.Note{note.Detail(": %v stayed %s after the request at %v", leader, f.Role, brief.Time(span.From))}
	}
	return nil
}

// reason returns a clause on what stood in the way of a transfer, or "" if the faults do not show it.
func (f FailedTransfer) reason(ask sim.Ask, at sim.Time, faults fault.Plan) string {
	if ask.Node != f.Log.LastElected(at) {
		return fmt.Sprintf(", since %v was not the %s", ask.Node, f.Role)
	}
	if slow := outage.Slowdowns(faults, measure.Span{From: at, To: at + 1}); len(slow) > 0 {
		return " while a " + slow[0].Name + " held up the writes that it must wait for"
	}
	for _, span := range faults.Troubles(f.Servers, at+1, fault.AnyTrouble) {
		if span.To > at && (len(ask.With) == 0 || slices.Contains(ask.With, span.Node)) {
			return fmt.Sprintf(" while %v was faulty", span.Node)
		}
	}
	return ""
}

// Failback is a Source that reports a leader whom the key leader moves back to a server that cannot keep the role.
type Failback struct{ Role string }

// Caveats returns a note if the transfers outnumber the faults and repairs that could each explain one.
func (f Failback) Caveats(r Run) []caveats.Note {
	const atTheStart = 2
	requests := placement.Requests(r.End)
	if requests <= len(r.Faults)+atTheStart {
		return nil
	}
	return []caveats.Note{caveats.New(caveats.Gap, `the setting "leader" kept moving the `+f.Role+" back, which adds outages").
		Detail(": it asked for %d transfers", requests)}
}
