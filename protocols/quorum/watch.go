package quorum

import (
	"errors"
	"slices"

	"lightcone/sim"
)

// server is a Dynamo or an ABD.
type server interface {
	core() *replica
	writers(key string) int // number of writes to the key that the server is coordinating
}

// replicaOn returns the server on a node, or nil if the node is down or not a server.
func replicaOn(v sim.View, id sim.NodeID) *replica {
	if s, ok := v.Process(id).(server); ok {
		return s.core()
	}
	return nil
}

// watch follows the journals of all servers.
type watch struct {
	nodes []watched
	// tell is called once for every journal event. The restarted callback is called whenever a server starts.
	tell      func(v sim.View, id sim.NodeID, r *replica, h *event) error
	restarted func(id sim.NodeID, r *replica) error
}

// watched records how far a server's journal has been read.
type watched struct {
	started bool
	life    int
	events  uint64
}

func (w *watch) check(v sim.View) error {
	if id := v.Touched(); id != sim.Nobody && w.nodes != nil {
		return w.look(v, id)
	}
	if w.nodes == nil {
		w.nodes = make([]watched, v.Nodes())
	}
	for id := range sim.NodeID(v.Nodes()) {
		if err := w.look(v, id); err != nil {
			return err
		}
	}
	return nil
}

func (w *watch) look(v sim.View, id sim.NodeID) error {
	r := replicaOn(v, id)
	if r == nil {
		return nil
	}
	n := &w.nodes[id]
	if life := v.Incarnation(id); !n.started || n.life != life {
		*n = watched{started: true, life: life, events: r.events}
		if w.restarted != nil {
			return w.restarted(id, r)
		}
		return nil
	}
	if n.events == r.events {
		return nil
	}
	fresh := r.since(n.events)
	n.events = r.events
	for i := range fresh {
		if err := w.tell(v, id, r, &fresh[i]); err != nil {
			return err
		}
	}
	return nil
}

// always returns an invariant that is checked on every journal event.
func always(name string, fresh func() *watch) sim.Property {
	return sim.Property{Name: name, Mode: sim.Always, Fresh: func() func(sim.View) error { return fresh().check }}
}

var errUnseen = errors.New("it never happened")

// sometimes returns the property that an event of kind w occurs.
func sometimes(name string, w what) sim.Property {
	return sim.Property{Name: name, Mode: sim.Sometimes, Check: func(v sim.View) error {
		if id := v.Touched(); id != sim.Nobody {
			if r := replicaOn(v, id); r != nil && slices.ContainsFunc(r.recent, func(h event) bool { return h.what == w }) {
				return nil
			}
		}
		return errUnseen
	}}
}
