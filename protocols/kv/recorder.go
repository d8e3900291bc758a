package kv

import (
	"sort"
	"time"

	"lightcone/sim"
	"lightcone/sim/check"
)

// A client records an Invoked note when it issues an operation and a Returned note when the operation ends. A Recorder
// builds the run's history from these notes.
type (
	Invoked struct {
		ID   uint64 // the client's ID for the operation; the upper 32 bits count the client's restarts
		Op   Op
		Late time.Duration // how overdue the operation was, on the client's clock; a paused or slow client issues it late
	}
	Returned struct {
		ID      uint64
		Outcome check.Outcome
		Result  Result
	}
)

// Recorder is an observer that builds a run's history from the notes of its clients. It can observe several runs in
// turn, and keeps the history of the last.
type Recorder struct {
	ops   parts[check.Operation]
	infos parts[opInfo] // by operation
	open  waiting
	nodes sim.NodeID // number of nodes
	last  uint64     // ID of the latest event

	leads []time.Duration // by node: how far its clock was ahead of true time when it was last on time
}

// opInfo holds the details of an operation that a history omits.
type opInfo struct {
	incarnation uint32        // incarnation of the client that issued the operation
	late        time.Duration // how overdue the operation was
	ended       sim.Time      // when the client learned the outcome, gave up or crashed; sim.Never while it waits
}

// Wait is the interval during which a client waited for an operation.
type Wait struct {
	From, Until sim.Time // from when the operation was due until the client got a response or gave up, or the run ended
	UnderWay    bool     // the client was still waiting at the end
	Answered    bool     // a response or a broken connection ended the wait, although the outcome is unknown
}

// Length returns how long the client waited.
func (w Wait) Length() time.Duration { return w.Until.Sub(w.From) }

// NewRecorder returns an observer for sim.Config.Observers.
func NewRecorder() *Recorder { return &Recorder{} }

// Wants selects notes, node starts and crashes.
func (r *Recorder) Wants(k sim.Kind) bool { return k == sim.Note || k == sim.Init || k == sim.Crashed }

// Observe records a client's note.
func (r *Recorder) Observe(e *sim.Event) {
	if e.ID <= r.last { // a new run has started
		*r = *NewRecorder()
	}
	r.last = e.ID
	r.nodes = max(r.nodes, e.Node+1)
	if e.Kind == sim.Crashed {
		r.open.takeAll(e.Node, func(i int) { r.infos.at(i).ended = e.Time })
		return
	}
	if e.Kind == sim.Init {
		r.trueLateness(e, 0)
	}
	switch v := e.Value.(type) {
	case Invoked:
		r.open.add(name{e.Node, v.ID}, r.ops.length)
		r.infos.add(opInfo{uint32(v.ID >> 32), r.trueLateness(e, v.Late), sim.Never})
		r.ops.add(check.Operation{Client: int(e.Node), Op: v.Op, Invoke: e.Time, Return: sim.Never})
	case Returned:
		i, ok := r.open.take(name{e.Node, v.ID})
		if !ok {
			return
		}
		r.infos.at(i).ended = e.Time
		if v.Outcome != check.Unknown {
			op := r.ops.at(i)
			op.Outcome, op.Result, op.Return = v.Outcome, v.Result, e.Time
		}
	}
}

// trueLateness converts how overdue an event is on its node's clock to true time. A step of that clock makes operations overdue
// although nobody has waited for them.
func (r *Recorder) trueLateness(e *sim.Event, late time.Duration) time.Duration {
	for int(e.Node) >= len(r.leads) {
		r.leads = append(r.leads, 0)
	}
	lead := time.Duration(e.Local) - time.Duration(e.Time)
	if late == 0 {
		r.leads[e.Node] = lead
	}
	gained := max(lead-r.leads[e.Node], 0)
	return max(late-gained, 0)
}

// Waits returns the Wait of each operation in History(end), in the same order.
func (r *Recorder) Waits(end sim.Time) []Wait {
	list := make([]Wait, r.before(end))
	for i := range list {
		f := r.infos.at(i)
		list[i] = Wait{From: max(0, r.ops.at(i).Invoke-sim.Time(f.late)), Until: min(f.ended, end), UnderWay: f.ended >= end}
	}
	return list
}

// before returns the number of operations issued before end.
func (r *Recorder) before(end sim.Time) int {
	return sort.Search(r.ops.length, func(i int) bool { return r.ops.at(i).Invoke >= end })
}

// History returns the operations issued before end, as they were known at that time. An operation is left open if it
// returned later or its client crashed. Each incarnation counts as a separate client, since it remembers nothing of the
// previous one: its number is the node ID plus the number of nodes for every restart.
func (r *Recorder) History(end sim.Time) check.History {
	h := make(check.History, r.before(end))
	for i := range h {
		h[i] = *r.ops.at(i)
		h[i].ID = i
		h[i].Client += int(r.infos.at(i).incarnation) * int(r.nodes)
		if h[i].Return >= end {
			h[i].Outcome, h[i].Result, h[i].Return = check.Unknown, Result{}, sim.Never
		}
	}
	return h
}
