// Package migrate models quorum reads with blocking read repair while a replica moves from node 3 to node 4. Node 0 runs
// the migration and coordinates the clients' requests.
package migrate

import (
	"maps"
	"slices"
	"testing"
	"time"

	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

const timeout = 50 * time.Millisecond

var before, after = []sim.NodeID{1, 2, 3}, []sim.NodeID{1, 2, 4}

// The stages of the migration. Each begins when the requests of the one before have ended.
const (
	old = iota
	writeBothReadOld
	streaming
	writeBothReadNew
	moved
)

type (
	Cell struct {
		TS    int
		Value string
	}
	Write struct {
		ID   int
		Key  string
		Cell Cell
	}
	Written struct{ ID int }
	Read    struct {
		ID  int
		Key string
	}
	Value struct {
		ID   int
		Cell Cell
	}
	Stream   struct{}
	Rows     struct{ Data map[string]Cell }
	Streamed struct{}
	step     struct{}
)

type request struct {
	client  sim.NodeID
	req     kv.Request
	stage   int
	cell    Cell
	writing bool
	seen    map[sim.NodeID]Cell
	acks    map[sim.NodeID]bool
	quorums [][]sim.NodeID
}

type coordinator struct {
	fixed    bool
	stage    int
	streamed bool
	next     int
	pending  map[int]*request
}

func (c *coordinator) Init(env *sim.Env) {
	c.pending = map[int]*request{}
	env.After(4*timeout, step{})
}

func (c *coordinator) Timeout(env *sim.Env, tag any) {
	if id, ok := tag.(int); ok {
		delete(c.pending, id)
		return
	}
	drained := true
	for _, r := range c.pending {
		drained = drained && r.stage == c.stage
	}
	if c.stage == streaming && !c.streamed {
		env.Send(3, Stream{})
	} else if drained {
		c.stage++
	}
	if c.stage < moved {
		env.After(2*timeout, step{})
	}
}

func readers(stage int) []sim.NodeID {
	if stage < writeBothReadNew {
		return before
	}
	return after
}

func writers(stage int) [][]sim.NodeID {
	if stage == old || stage == moved {
		return [][]sim.NodeID{readers(stage)}
	}
	return [][]sim.NodeID{before, after}
}

func (c *coordinator) write(env *sim.Env, id int, r *request, quorums [][]sim.NodeID) {
	r.writing, r.quorums = true, quorums
	for n := sim.NodeID(1); n <= 4; n++ {
		if slices.Contains(slices.Concat(quorums...), n) {
			env.Send(n, Write{id, r.req.Op.Key, r.cell})
		}
	}
}

func (c *coordinator) finish(env *sim.Env, id int, r *request) {
	reply := kv.Reply{ID: r.req.ID}
	if r.req.Op.Kind == kv.Get {
		reply.Result = kv.Result{Value: r.cell.Value, Found: r.cell.TS > 0}
	}
	env.Send(r.client, reply)
	delete(c.pending, id)
}

func (c *coordinator) Receive(env *sim.Env, from sim.NodeID, msg sim.Message) {
	switch m := msg.(type) {
	case Streamed:
		c.streamed = true
	case kv.Request:
		c.next++
		r := &request{client: from, req: m, stage: c.stage, seen: map[sim.NodeID]Cell{}, acks: map[sim.NodeID]bool{}}
		c.pending[c.next] = r
		env.After(timeout, c.next)
		if m.Op.Kind == kv.Put {
			r.cell = Cell{c.next, m.Op.Value}
			c.write(env, c.next, r, writers(c.stage))
			return
		}
		for _, n := range readers(c.stage) {
			env.Send(n, Read{c.next, m.Op.Key})
		}
	case Value:
		r := c.pending[m.ID]
		if r == nil || r.writing {
			return
		}
		differ := len(r.seen) > 0 && m.Cell != r.cell
		if r.seen[from] = m.Cell; m.Cell.TS > r.cell.TS {
			r.cell = m.Cell
		}
		switch {
		case len(r.seen) < 2:
		case c.fixed: // Fix: what a read returns is on a quorum of every replica set that takes writes.
			c.write(env, m.ID, r, writers(r.stage))
		case differ:
			c.write(env, m.ID, r, [][]sim.NodeID{slices.Sorted(maps.Keys(r.seen))})
		default:
			c.finish(env, m.ID, r)
		}
	case Written:
		r := c.pending[m.ID]
		if r == nil {
			return
		}
		r.acks[from] = true
		for _, set := range r.quorums {
			if len(slices.DeleteFunc(slices.Clone(set), func(n sim.NodeID) bool { return !r.acks[n] })) < 2 {
				return
			}
		}
		c.finish(env, m.ID, r)
	}
}

type replica struct{ data map[string]Cell }

func (r *replica) Init(env *sim.Env) {
	r.data = map[string]Cell{}
	if d, ok := env.Recall("data"); ok {
		r.data = maps.Clone(d.(map[string]Cell))
	}
}

func (r *replica) Timeout(*sim.Env, any) {}

func (r *replica) Receive(env *sim.Env, from sim.NodeID, msg sim.Message) {
	switch m := msg.(type) {
	case Write:
		r.merge(env, map[string]Cell{m.Key: m.Cell})
		env.Send(from, Written{m.ID})
	case Read:
		env.Send(from, Value{m.ID, r.data[m.Key]})
	case Stream:
		env.Send(4, Rows{maps.Clone(r.data)})
	case Rows:
		r.merge(env, m.Data)
		env.Send(0, Streamed{})
	}
}

func (r *replica) merge(env *sim.Env, rows map[string]Cell) {
	for key, cell := range rows {
		if cell.TS > r.data[key].TS {
			r.data[key] = cell
		}
	}
	env.Persist("data", maps.Clone(r.data))
}

// Hunt hunts the model, with its bug or with the fix.
func Hunt(t testing.TB, fixed bool) {
	cfg := sim.Config{Nodes: 5, New: func(id sim.NodeID) sim.Process {
		if id == 0 {
			return &coordinator{fixed: fixed}
		}
		return &replica{}
	}}
	cfg = kv.WithClients(cfg, kv.Clients{Config: kv.ClientConfig{Contacts: []sim.NodeID{0}}})
	simtest.Hunt(t, cfg, simtest.HuntOptions{Also: simtest.Pauses, NoDuplicates: true, NeverCrash: []sim.NodeID{0}})
}
