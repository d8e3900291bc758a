// Package store is a replicated key-value store without a leader (Attiya, Bar-Noy and Dolev, 1995). Any replica coordinates
// a request in two rounds. It first finds the newest entry in a majority, and then stores an entry in a majority: a newer one
// for a put, and the same one for a get, so that no later get can return an older value.
package store

import (
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Entry is the value of a key. The zero Entry means that the key has none.
type Entry struct {
	Version int
	Value   string
}

// isOlderThan orders entries. Concurrent puts may have the same version, so the value breaks the tie.
func (e Entry) isOlderThan(other Entry) bool {
	if e.Version != other.Version {
		return e.Version < other.Version
	}
	return e.Value < other.Value
}

// OpID identifies a client's operation.
type OpID struct {
	Client  sim.NodeID
	Request uint64
}

// The messages between replicas. Found answers Find, and Saved answers Save.
type (
	Find struct {
		Op  OpID
		Key string
	}
	Found struct {
		Op    OpID
		Entry Entry
	}
	Save struct {
		Op    OpID
		Key   string
		Entry Entry
	}
	Saved struct {
		Op    OpID
		Entry Entry
	}
)

// Replica keeps its entries on its disk. A crash loses only the operations that it coordinates.
type Replica struct {
	Params
	servers    int
	operations map[OpID]*operation
}

// operation is a request that a replica coordinates.
type operation struct {
	kv.Op
	isSaving bool                // the second round has begun
	entry    Entry               // the newest so far in the first round, and the one to save in the second
	answered map[sim.NodeID]bool // in the current round
	resends  int
	timer    sim.Timer
}

// mostResends ends an operation whose client has long given up.
const mostResends = 5

func (r *Replica) Init(env *sim.Env) {
	r.servers = env.Servers() // env.Nodes also counts the clients
	r.operations = map[OpID]*operation{}
}

func (r *Replica) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case kv.Request:
		r.onRequest(env, from, m)
	case Find:
		env.Send(from, Found{m.Op, read(env, m.Key)})
	case Found:
		r.onFound(env, from, m)
	case Save:
		r.onSave(env, from, m)
	case Saved:
		r.onSaved(env, from, m)
	}
}

// Timeout repeats the current round of an operation.
func (r *Replica) Timeout(env *sim.Env, tag any) {
	id := tag.(OpID)
	op := r.operations[id]
	if op.resends == mostResends {
		delete(r.operations, id)
		return
	}
	op.resends++
	r.ask(env, id, op)
}

func read(env *sim.Env, key string) Entry {
	value, _ := env.Recall(key)
	entry, _ := value.(Entry)
	return entry
}

func (r *Replica) onRequest(env *sim.Env, client sim.NodeID, m kv.Request) {
	id := OpID{client, m.ID}
	if r.operations[id] != nil { // the client has retried
		return
	}
	op := &operation{Op: m.Op, answered: map[sim.NodeID]bool{}}
	r.operations[id] = op
	r.ask(env, id, op)
}

// ask sends the message of the current round to every replica that has not answered it, including this one.
func (r *Replica) ask(env *sim.Env, id OpID, op *operation) {
	var m sim.Message = Find{id, op.Key}
	if op.isSaving {
		m = Save{id, op.Key, op.entry}
	}
	for to := range sim.NodeID(r.servers) {
		if !op.answered[to] {
			env.Send(to, m)
		}
	}
	env.Cancel(op.timer)
	op.timer = env.After(r.Resend, id)
}

func (r *Replica) onFound(env *sim.Env, from sim.NodeID, m Found) {
	op := r.operations[m.Op]
	if op == nil || op.isSaving {
		return
	}
	if op.entry.isOlderThan(m.Entry) {
		op.entry = m.Entry
	}
	op.answered[from] = true
	if len(op.answered) <= r.servers/2 {
		return
	}
	if op.Kind == kv.Put {
		op.entry = Entry{op.entry.Version + 1, op.Value}
	}
	op.isSaving = true
	clear(op.answered)
	r.ask(env, m.Op, op)
}

func (r *Replica) onSave(env *sim.Env, from sim.NodeID, m Save) {
	if read(env, m.Key).isOlderThan(m.Entry) {
		env.Persist(m.Key, m.Entry)
	}
	env.Barrier() // an earlier handler may have written this entry or a newer one, which is not durable yet
	env.Send(from, Saved{m.Op, m.Entry})
}

func (r *Replica) onSaved(env *sim.Env, from sim.NodeID, m Saved) {
	op := r.operations[m.Op]
	if op == nil || !op.isSaving || m.Entry != op.entry { // a retried get may have found another entry before
		return
	}
	op.answered[from] = true
	if len(op.answered) <= r.servers/2 {
		return
	}
	reply := kv.Reply{ID: m.Op.Request}
	if op.Kind == kv.Get {
		reply.Result = kv.Result{Value: op.entry.Value, Found: op.entry.Version > 0}
	}
	env.Send(m.Op.Client, reply)
	env.Cancel(op.timer)
	delete(r.operations, m.Op)
}
