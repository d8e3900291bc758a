package kv

import (
	"sort"
	"time"

	"lightcone/sim"
	"lightcone/sim/check"
)

// Invoked is the note that a client makes when it asks for something, and Returned when it knows what came of it: by them
// a Recorder makes the run's history.
type (
	Invoked struct {
		ID   uint64 // the client's number for the operation; the upper half counts its restarts
		Op   Op
		Late time.Duration // for how long it has been due, on the client's clock: a paused or slow client asks late
	}
	Returned struct {
		ID      uint64
		Outcome check.Outcome
		Result  Result
	}
)

// Recorder is an observer that makes the history of a run out of the notes of its clients. It may observe one run after
// the other, and has the history of the last.
type Recorder struct {
	ops   parts[check.Operation]
	fates parts[fate] // by operation
	open  waiting
	nodes sim.NodeID // how many there are
	last  uint64     // the latest record
}

// fate is what a history does not say of an operation.
type fate struct {
	life  uint32        // which life of its client asked
	late  time.Duration // for how long it had been due
	ended sim.Time      // when the client knew the outcome, gave up, or went down; sim.Never if it waits
}

// Wait is when a client waited for an operation.
type Wait struct {
	From, Until sim.Time // from when the operation was due until the client had an answer, gave up, or the end
	UnderWay    bool     // the client still waited at the end
}

// Length returns for how long the client waited.
func (w Wait) Length() time.Duration { return w.Until.Sub(w.From) }

// NewRecorder returns an observer for sim.Config.Observers.
func NewRecorder() *Recorder { return &Recorder{} }

// Wants says which events it needs: notes, and the start and the crash of every node.
func (r *Recorder) Wants(k sim.Kind) bool { return k == sim.Note || k == sim.Init || k == sim.Crashed }

// Observe takes down what a client notes.
func (r *Recorder) Observe(e *sim.Event) {
	if e.ID <= r.last { // another run
		*r = *NewRecorder()
	}
	r.last = e.ID
	r.nodes = max(r.nodes, e.Node+1)
	if e.Kind == sim.Crashed {
		r.open.takeAll(e.Node, func(i int) { r.fates.at(i).ended = e.Time })
		return
	}
	switch v := e.Value.(type) {
	case Invoked:
		r.open.add(name{e.Node, v.ID}, r.ops.length)
		r.fates.add(fate{uint32(v.ID >> 32), v.Late, sim.Never})
		r.ops.add(check.Operation{Client: int(e.Node), Op: v.Op, Invoke: e.Time, Return: sim.Never})
	case Returned:
		i, ok := r.open.take(name{e.Node, v.ID})
		if !ok {
			return
		}
		r.fates.at(i).ended = e.Time
		if v.Outcome != check.Unknown {
			op := r.ops.at(i)
			op.Outcome, op.Result, op.Return = v.Outcome, v.Result, e.Time
		}
	}
}

// Waits returns when clients waited for the operations of History(end), in the same order.
func (r *Recorder) Waits(end sim.Time) []Wait {
	list := make([]Wait, r.before(end))
	for i := range list {
		f := r.fates.at(i)
		list[i] = Wait{From: max(0, r.ops.at(i).Invoke-sim.Time(f.late)), Until: min(f.ended, end), UnderWay: f.ended >= end}
	}
	return list
}

// before counts the operations that were asked for before a time.
func (r *Recorder) before(end sim.Time) int {
	return sort.Search(r.ops.length, func(i int) bool { return r.ops.at(i).Invoke >= end })
}

// History returns the operations that were asked for before end, as much as was known of them then: one that returned
// later is open, as is one whose client crashed. A client is numbered by its node, plus the number of nodes for every
// restart, as each life of it knows nothing of the one before.
func (r *Recorder) History(end sim.Time) check.History {
	h := make(check.History, r.before(end))
	for i := range h {
		h[i] = *r.ops.at(i)
		h[i].ID = i
		h[i].Client += int(r.fates.at(i).life) * int(r.nodes)
		if h[i].Return >= end {
			h[i].Outcome, h[i].Result, h[i].Return = check.Unknown, Result{}, sim.Never
		}
	}
	return h
}
