package followup

import (
	"maps"

	"lightcone/internal/analysis/meter"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
)

// Clients follows the pending operations of a world's key-value clients, which the recorder has observed so far. waits are
// those at the end of the run. It returns the same operations with their later outcomes, or false if [Run] does.
func Clients(w *sim.World, faults Faults, recorder *kv.Recorder, h check.History, waits []kv.Wait) (check.History, []kv.Wait, bool) {
	p := &pending{byClient: map[sim.NodeID]int{}, later: map[operation]bool{}}
	for i := range waits {
		if waits[i].UnderWay {
			p.byClient[sim.NodeID(h[i].Client%w.View().Nodes())]++
		}
	}
	w.Detach()
	w.Observe(recorder)
	w.Observe(p)
	if !Run(w, faults, meter.Backlogged(waits), p.count) {
		return nil, nil, false
	}
	return recorder.History(w.Now() + 1)[:len(h)], recorder.Waits(w.Now() + 1)[:len(h)], true
}

// pending counts the operations in flight.
type pending struct {
	byClient map[sim.NodeID]int // begun before the end
	later    map[operation]bool // begun after the end
}

type operation struct {
	client sim.NodeID
	id     uint64
}

func (p *pending) count() (followed, all int) {
	for _, n := range p.byClient {
		followed += n
	}
	return followed, followed + len(p.later)
}

func (*pending) Wants(k sim.Kind) bool { return k == sim.Note || k == sim.Crashed }

func (p *pending) Observe(e *sim.Event) {
	if e.Kind == sim.Crashed {
		delete(p.byClient, e.Node)
		maps.DeleteFunc(p.later, func(op operation, _ bool) bool { return op.client == e.Node })
		return
	}
	switch note := e.Value.(type) {
	case kv.Invoked:
		p.later[operation{e.Node, note.ID}] = true
	case kv.Returned:
		op := operation{e.Node, note.ID}
		if p.later[op] {
			delete(p.later, op)
		} else {
			p.byClient[e.Node]--
		}
	}
}
