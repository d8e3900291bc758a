package riak

import (
	"time"

	"lightcone/sim"
)

// The replicas are the servers, and the client follows them.
const (
	Nodes    = 4
	Servers  = 3
	clientID = sim.NodeID(Servers)
)

const (
	writes        = 10 // the client writes the values from 1 to this one
	writeEvery    = 200 * time.Millisecond
	exchangeEvery = 500 * time.Millisecond
)

// Params configures the protocol. The zero value has the bug.
type Params struct {
	Fix bool // a replica without an object takes a new epoch
}

// New is the process factory.
func (p Params) New(id sim.NodeID) sim.Process {
	if id < Servers {
		return &replica{fix: p.Fix}
	}
	return &client{}
}

// Actor is the name of a replica in a version vector.
type Actor struct {
	Node  sim.NodeID
	Epoch int
}

// The messages.
type (
	Put       struct{ Value int } // from the client to a coordinator
	Replicate struct {
		Value  int
		Object Object
	}
	Replicated struct{ Value int }
	Done       struct{ Value int }     // the coordinator and one more replica have stored the write
	Exchange   struct{ Object Object } // anti-entropy
)

const recordKey = "object"

// record is the durable state of a replica.
type record struct {
	Actor  Actor
	Object Object
}

type replica struct {
	fix bool
	record
}

func (r *replica) Init(env *sim.Env) {
	env.After(exchangeEvery, nil)
	stored, _ := env.Recall(recordKey)
	if saved, readable := stored.(record); readable {
		r.record = saved
		return
	}
	env.Note("has no object")
	r.Object = Object{Clock: map[Actor]int{}}
	// Bug: the other replicas may already have events of this actor.
	r.Actor = Actor{Node: env.ID()}
	if r.fix {
		// Fix: no event has this epoch yet.
		r.Actor.Epoch = env.Incarnation()
	}
}

func (r *replica) Timeout(env *sim.Env, _ any) {
	// A message waits only for the writes of its own handler. Without this one, the exchange could spread an event that a
	// crash then loses, and the replica would issue that event again.
	env.Persist(recordKey, r.record)
	env.BroadcastToServers(Exchange{Object: r.Object})
	env.After(exchangeEvery, nil)
}

func (r *replica) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Put:
		r.onPut(env, m)
	case Replicate:
		r.store(env, m.Object)
		env.Send(from, Replicated{Value: m.Value})
	case Replicated:
		env.Send(clientID, Done(m))
	case Exchange:
		if !r.Object.descends(m.Object) {
			r.store(env, m.Object)
		}
	}
}

func (r *replica) onPut(env *sim.Env, m Put) {
	written := r.Object.with(r.Actor, m.Value)
	env.Notef("writes %d as its event %d", m.Value, written.Clock[r.Actor])
	r.store(env, written)
	env.BroadcastToServers(Replicate{Value: m.Value, Object: written})
}

func (r *replica) store(env *sim.Env, o Object) {
	r.Object = merge(r.Object, o)
	env.Persist(recordKey, r.record)
}

// client sends each write once, to a random replica.
type client struct {
	sent  int
	acked uint // one bit for each value
}

func (c *client) Init(env *sim.Env) { c.Timeout(env, nil) }

func (c *client) Timeout(env *sim.Env, _ any) {
	c.sent++
	if !c.finished() {
		env.Send(sim.NodeID(env.Rand().IntN(Servers)), Put{Value: c.sent})
		env.After(writeEvery, nil)
	}
}

// finished reports whether the last write has had its time.
func (c *client) finished() bool { return c.sent > writes }

func (c *client) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) { c.acked |= 1 << m.(Done).Value }
