package timeline

import (
	"fmt"
	"reflect"
	"slices"
	"sort"

	"lightcone/internal/search"
	"lightcone/internal/text/prose"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// These bound the reruns for the advice about barriers.
const (
	maxLossyCrashes = 3 // counted from the latest
	maxMessageTypes = 6 // for each crash
)

// barrierAdvice names Env.Barrier if the failure needs both the loss of a write, and a later handler's message that has not
// waited for that write. Many correct protocols send such messages, so reruns decide: the run must pass if the crash keeps the
// write, and it must pass if the message waits.
func (r *Run) barrierAdvice() []string {
	if r.Passes == nil || r.Watcher.isPassive {
		return nil
	}
	crashes := r.lostWrites()
	for _, lost := range slices.Backward(crashes[max(len(crashes)-maxLossyCrashes, 0):]) {
		if r.sentDespite(lost[0]) == nil {
			continue
		}
		write := r.neededLoss(lost)
		if write == nil {
			continue
		}
		if sent := r.neededMessage(r.sentDespite(write)); sent != nil {
			text := fmt.Sprintf("%v sent %s at %v before an earlier handler's write of %q was durable; to wait for it, call env.Barrier() first",
				sent.Node, r.content(sent), search.Briefly(sent.Time), write.Text)
			return prose.Wrap(r.rename(text), "  ", prose.AtMost(Width))
		}
	}
	return nil
}

// lostWrites returns the WriteLost events of each crash that has lost writes in flight. A barrier does not help if the disk had
// acknowledged the write, if the whole disk is lost, or if a torn write has destroyed an older value.
func (r *Run) lostWrites() (crashes [][]*trace.Event) {
	acknowledged := map[uint64]bool{}
	for _, e := range r.events(func(e *trace.Event) bool { return e.Kind == sim.Durable || e.Kind == sim.WriteLost }) {
		last := len(crashes) - 1
		switch {
		case e.Kind == sim.Durable:
			acknowledged[e.Link] = true
		case acknowledged[e.Link] || e.Fate != sim.WriteGone || r.losesDiskAt(e):
		case last >= 0 && crashes[last][0].Node == e.Node && crashes[last][0].Time == e.Time:
			crashes[last] = append(crashes[last], e)
		default:
			crashes = append(crashes, []*trace.Event{e})
		}
	}
	return crashes
}

// sentDespite returns the messages that later handlers have sent while a write was in flight, given its WriteLost event.
func (r *Run) sentDespite(lost *trace.Event) (sent []*trace.Event) {
	for i := range r.Trace.Events {
		e := &r.Trace.Events[i]
		if e.Kind != sim.Send || e.Node != lost.Node || e.ID > lost.ID {
			continue
		}
		if r.Watcher.senders[e.ID] > lost.Link && !followsRequest(r.Trace.Events, i) {
			sent = append(sent, e)
		}
	}
	return sent
}

// neededLoss returns the first of a crash's lost writes that lets the run pass, if it survives with those before it. It returns
// nil if the run fails even though they all survive.
func (r *Run) neededLoss(lost []*trace.Event) *trace.Event {
	passesUpTo := func(i int) bool { return r.Passes(&keeper{first: lost[0].ID, last: lost[i].ID}) }
	last := len(lost) - 1
	if !passesUpTo(last) {
		return nil
	}
	return lost[sort.Search(last, passesUpTo)]
}

// neededMessage returns a message that lets the run pass, if it waits along with the later ones of its type. A barrier in the code
// would hold those too, and any of them may do the same harm. It returns nil if there is no such message.
func (r *Run) neededMessage(sent []*trace.Event) *trace.Event {
	var types []string // in order of appearance, since a later message may be only a consequence
	byType := map[string][]*trace.Event{}
	for _, e := range sent {
		name := r.typeOf(e)
		if byType[name] == nil {
			types = append(types, name)
		}
		byType[name] = append(byType[name], e)
	}
	for _, name := range types[:min(len(types), maxMessageTypes)] {
		alike := byType[name]
		passesFrom := func(i int) bool { return r.Passes(&withholder{first: alike[i].ID, node: alike[i].Node}) }
		if passesFrom(0) {
			return alike[sort.Search(len(alike)-1, func(i int) bool { return !passesFrom(i + 1) })]
		}
	}
	return nil
}

// keeper is an observer that lets some of the writes that one crash loses survive.
type keeper struct {
	world       rehearsal
	first, last uint64 // the IDs of their WriteLost events
}

// SetRehearsal is called by the world that the keeper observes.
func (k *keeper) SetRehearsal(r any) { k.world = r.(rehearsal) }

// Observe implements sim.Observer.
func (k *keeper) Observe(e *sim.Event) {
	if e.Kind == sim.WriteLost && k.first <= e.ID && e.ID <= k.last {
		k.world.Keep(e)
	}
}

// withholder is an observer that drops a message, and its sender's later ones of the same type until the next crash. A barrier has
// the same result, since the messages would wait for a write that the crash loses. But a barrier would renumber the link's later
// messages, and so change their delays and faults.
type withholder struct {
	world rehearsal
	node  sim.NodeID
	first uint64 // the ID of the first message's Send event

	dropped *messageType // nil before the first message, and after the crash
}

// messageType is equal for messages of one type.
type messageType struct {
	goType reflect.Type
	name   string // of a sim.Typed
}

func messageTypeOf(m sim.Message) messageType {
	t := messageType{goType: reflect.TypeOf(m)}
	if typed, ok := m.(sim.Typed); ok {
		t.name = typed.MessageType()
	}
	return t
}

// SetRehearsal is called by the world that the withholder observes.
func (w *withholder) SetRehearsal(r any) { w.world = r.(rehearsal) }

// Observe implements sim.Observer.
func (w *withholder) Observe(e *sim.Event) {
	switch {
	case e.Node != w.node:
	case e.Kind == sim.Crashed:
		w.dropped = nil
	case e.Kind != sim.Send:
	case e.ID == w.first:
		w.dropped = new(messageTypeOf(e.Value))
		w.world.Withhold()
	case w.dropped != nil && *w.dropped == messageTypeOf(e.Value):
		w.world.Withhold()
	}
}
