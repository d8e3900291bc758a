package stores

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/search/hunted"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
)

// WithWrittenReads returns cfg with the invariant that a get returns only what clients have written to its key. Even a store
// without a consistency model promises that. The invariant needs a hunt or simtest.Run, and clients from kv.WithClients that
// do not mark their values.
func WithWrittenReads(cfg sim.Config) sim.Config {
	fresh := func() sim.Observer { return &writtenValues{keyOf: map[string]string{}, gets: map[request]string{}} }
	cfg.Observers = append(slices.Clip(cfg.Observers), hunted.FreshObserver(fresh))
	cfg.Properties = append(slices.Clip(cfg.Properties), sim.Property{Name: "reads return written values", Fresh: checkWritten})
	return cfg
}

func checkWritten() func(sim.View) error {
	var run *hunted.Run
	var goal *hunted.Goal
	return func(v sim.View) error {
		if run == nil {
			run = hunted.Of(v)
			goal = run.Goal("the clients have had no successful get in any run; check that the servers support it")
		}
		seen, ok := run.Observer.(*writtenValues)
		if !ok { // the runs from which a hunt learns have no observer
			return nil
		}
		goal.Reached = seen.hasRead
		return seen.violation
	}
}

// writtenValues observes the clients of one run.
type writtenValues struct {
	keyOf     map[string]string  // by value; each write has its own
	gets      map[request]string // the keys of the gets in flight
	hasRead   bool
	violation error
}

type request struct {
	client sim.NodeID
	id     uint64
}

// Wants implements sim.Chooser.
func (*writtenValues) Wants(k sim.Kind) bool { return k == sim.Note }

// Observe implements sim.Observer.
func (w *writtenValues) Observe(e *sim.Event) {
	switch note := e.Value.(type) {
	case kv.Invoked:
		if note.Op.Kind == kv.Get {
			w.gets[request{e.Node, note.ID}] = note.Op.Key
		} else {
			w.keyOf[note.Op.Value] = note.Op.Key
		}
	case kv.Returned:
		key, isGet := w.gets[request{e.Node, note.ID}]
		delete(w.gets, request{e.Node, note.ID})
		if !isGet || note.Outcome != check.OK {
			return
		}
		w.hasRead = true
		if note.Result.Found && !w.isWritten(key, note.Result.Value) {
			w.violation = fmt.Errorf("%v read %q from %s, which no client has written there", e.Node, note.Result.Value, key)
		}
	}
}

// isWritten reports whether a value consists of writes to a key. Appends join several, of which each begins with a "c".
func (w *writtenValues) isWritten(key, value string) bool {
	for {
		last := strings.LastIndexByte(value, 'c')
		if last < 0 || w.keyOf[value[last:]] != key {
			return false
		}
		if last == 0 {
			return true
		}
		value = value[:last]
	}
}
