package scenario

import (
	"math"
	"slices"

	"lightcone/experiments/scenario/internal/notes"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/input/document"
	"lightcone/models/fault"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
)

// lossCounter is a store's watcher that counts lost writes. The world does not show whether a server that is down at the end
// would return with its data, so the watcher gets a function that lists the servers that would not.
type lossCounter interface {
	SetGoneServers(gone func(end sim.View) []sim.NodeID)
}

// measuredInstance returns the plan's instance, with a watcher that knows which servers never return.
func (p *Plan) measuredInstance() declare.Instance {
	in := p.Instance
	if in.Watch == nil {
		return in
	}
	in.Watch = func() declare.Watcher {
		watcher := p.Instance.Watch()
		if counter, ok := watcher.(lossCounter); ok {
			counter.SetGoneServers(p.goneServers)
		}
		return watcher
	}
	return in
}

// goneServers returns the servers that are down at the end of a run, and that no fault or repair would ever bring back with
// their data.
func (p *Plan) goneServers(end sim.View) (gone []sim.NodeID) {
	// The error is nil, since these faults are among those that the run has drawn.
	permanent, _ := p.Scenario.permanentFaults().Draw(p.Seed)
	for _, down := range p.hits.Plan(permanent).Intervals(p.Scenario.NodeCount(), sim.Never) {
		if down.To == sim.Never && !end.Up(down.Node) {
			gone = append(gone, down.Node)
		}
	}
	return gone
}

// permanentFaults returns the faults that destroy a server's data, and those that have no end of their own. The latter include
// the faults of the kind recover, and traces, which say for each outage whether it ends.
func (s *Scenario) permanentFaults() *fault.Agenda {
	agenda := s.agenda()
	agenda.Laws = nil // failed domains are repaired
	faults := slices.Clone(s.Faults)
	for i, f := range faults {
		takesData := f.Kind == "stop" || f.Kind == "disk-lost"
		isEndless := f.For == nil && f.Down == nil
		if !takesData && !isEndless {
			// A heal restarts no server. It holds the fault's place, so that the others keep their random streams.
			faults[i] = Fault{Kind: "heal", At: new(document.Duration)}
		}
	}
	agenda.Faults = specs(faults)
	for i := range agenda.Faults {
		// A plan has no repair after the end of the run, so it cannot tell such an outage from one without an end.
		if spec := &agenda.Faults[i]; spec.Trace != nil {
			spec.Trace = slices.DeleteFunc(slices.Clone(spec.Trace), func(down fault.Interval) bool { return down.To != sim.Never })
		}
	}
	return agenda
}

// inferLoss returns a caveat on the lost writes that the metrics do not show, or on the lack of a count. linearizable says
// whether the history passed that check.
func (o *Outcome) inferLoss(run notes.Run, linearizable bool) []caveats.Note {
	p := o.Plan
	if p.Instance.MeasuresDamage || o.value(declare.WritesLost) > 0 {
		return nil
	}
	isCutShort := o.Result.Verdict == sim.Violation
	// A fault can destroy a write that nobody reads afterward, and leave the history linearizable.
	mayHaveLost := !linearizable || len(run.Faults) > 0
	var replicas []check.Replica
	if mayHaveLost && p.recovered(run) {
		// A server may apply its log only after the next request, so a write that is in a log is not missing either.
		replicas = append(p.finalStates(run.End), loggedStates(run.End, p.Scenario.NodeCount())...)
	} else if isCutShort && !hasIntactServerDown(run.End, p.Scenario.NodeCount()) {
		replicas = loggedStates(run.End, p.Scenario.NodeCount())
	}
	if len(replicas) == 0 && len(run.Faults) > 0 {
		replicas = p.remainingStates(run.End)
	}
	if lost := notes.MissingWrites(o.History, replicas); lost > 0 {
		o.withdrawCountOfLostWrites()
		return []caveats.Note{notes.LostWrites(lost, isCutShort && linearizable)}
	}
	hasWrites := slices.ContainsFunc(o.History, func(op check.Operation) bool { return op.Op.Kind.Writes() })
	explainsItself := o.Has(declare.WritesLost) // a metric without a value has a note of its own
	if hasWrites && !explainsItself && metrics.LeavesLossUncounted(p.Instance, o.Measures) {
		return []caveats.Note{caveats.New(caveats.Advice, "lost writes are "+metrics.NotCounted).
			More(": the store has no metric for them, and does not promise linearizability")}
	}
	return nil
}

// remainingStates returns all data that is left after some replicas have failed for good. It returns nil if none has, if a
// replica that is down may return, or if the running ones do not tell what their logs hold.
func (p *Plan) remainingStates(end sim.View) []check.Replica {
	gone := p.goneServers(end)
	if len(gone) == 0 {
		return nil
	}
	isAnyRunning := false
	for id := range sim.NodeID(p.Scenario.NodeCount()) {
		isHelper := slices.ContainsFunc(p.Instance.Helpers, func(h declare.Helper) bool { return h.Node == int(id) })
		switch {
		case isHelper || slices.Contains(gone, id):
		case end.Up(id):
			isAnyRunning = true
		default:
			return nil
		}
	}
	switch {
	case !isAnyRunning:
		return []check.Replica{{}} // no data is left
	case p.Instance.Covers != nil && !p.Instance.Stale: // its replicas have neither a log to apply nor hints to pass on
		return p.finalStates(end)
	}
	return loggedStates(end, p.Scenario.NodeCount())
}

// withdrawCountOfLostWrites removes a store's count of 0, which the replicas' final states have refuted.
func (o *Outcome) withdrawCountOfLostWrites() {
	for i := range o.Measures {
		if m := &o.Measures[i]; m.Name == declare.WritesLost {
			m.Value = math.NaN()
		}
	}
}

// logged is a server whose store can lag behind its log, as it does after a restart.
type logged interface{ LoggedStore() *kv.Store }

// hasIntactServerDown reports whether a write may have survived on the disk of a server that is down.
func hasIntactServerDown(end sim.View, servers int) bool {
	for id := range sim.NodeID(servers) {
		if !end.Up(id) && !end.LostData(id) {
			return true
		}
	}
	return false
}

// loggedStates returns the data that each running server would have after applying its whole log. It returns nil if the
// servers do not tell.
func loggedStates(end sim.View, servers int) (replicas []check.Replica) {
	for id := range sim.NodeID(servers) {
		if !end.Up(id) {
			continue
		}
		server, ok := end.Process(id).(logged)
		if !ok {
			return nil
		}
		state := map[string]string{}
		for _, pair := range server.LoggedStore().Dump() {
			state[pair.Key] = pair.Value
		}
		replicas = append(replicas, check.Replica{Name: id.String(), State: state})
	}
	return replicas
}
