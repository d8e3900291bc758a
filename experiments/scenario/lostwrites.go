package scenario

import (
	"math"
	"slices"

	"lightcone/experiments/scenario/internal/notes"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/metrics"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
)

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
		replicas = p.finalStates(run.End)
	} else if isCutShort {
		replicas = loggedStates(run.End, p.Scenario.NodeCount())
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

// loggedStates returns the data that each running server would have after applying its whole log. It returns nil if the
// servers do not tell, or if a write may have survived on the intact disk of a server that is down.
func loggedStates(end sim.View, servers int) (replicas []check.Replica) {
	for id := range sim.NodeID(servers) {
		if !end.Up(id) && end.LostData(id) {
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
