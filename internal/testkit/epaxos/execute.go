package epaxos

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// executor is the state machine. A restart rebuilds it from the checkpoint and the later records.
type executor struct {
	data     map[string]string
	pending  []ID           // committed, not executed
	done     map[ID]bool    // executed, or a no-op
	floor    Deps           // each row is done up to here
	counts   map[string]int `summary:"-"` // of the commands executed on each key
	unsaved  int            `summary:"-"` // executions since the checkpoint
	complete Deps           // each row is committed up to here
	wanted   Deps           `summary:"-"` // each row is watched up to here
	commits  []ID           `summary:"-"` // in the order of commit, for the properties
	executed []ID           // in the order of execution, since the start
	places   []place        `summary:"-"` // of each of those
	atPlace  map[place]ID   `summary:"-"` // the same executions, for the properties
}

// place is a position, from 1, among the commands that are executed on one key.
type place struct {
	key string
	n   int
}

func (p place) String() string { return fmt.Sprintf("command %d of key %s", p.n, p.key) }

// Checkpoint is the executed state.
type Checkpoint struct {
	Data   map[string]string
	Counts map[string]int
	Latest map[string]Value
	Done   map[ID]bool
	Floor  Deps
}

func (r *Replica) checkpoint(env *sim.Env) {
	if r.unsaved < max(r.CheckpointEvery, len(r.data)) || env.Syncing() {
		return
	}
	r.unsaved = 0
	for q := range r.servers {
		for id := (ID{sim.NodeID(q), r.floor[q] + 1}); r.done[id]; id.N++ {
			delete(r.done, id)
			r.floor[q] = id.N
		}
	}
	env.Persist("checkpoint", Checkpoint{maps.Clone(r.data), maps.Clone(r.counts), maps.Clone(r.latest), maps.Clone(r.done), r.floor})
}

func (r *Replica) restore(env *sim.Env) {
	stored, _ := env.Recall("checkpoint")
	c, _ := stored.(Checkpoint)
	r.executor = executor{data: map[string]string{}, counts: map[string]int{}, done: map[ID]bool{}, floor: c.Floor, complete: c.Floor, wanted: c.Floor}
	r.atPlace = map[place]ID{}
	maps.Copy(r.data, c.Data)
	maps.Copy(r.counts, c.Counts)
	maps.Copy(r.latest, c.Latest)
	maps.Copy(r.done, c.Done)
}

func (r *Replica) enqueue(env *sim.Env, id ID, v Value) {
	if timer, ok := r.timers[id]; ok {
		env.Cancel(timer)
	}
	delete(r.timers, id)
	delete(r.rounds, id)
	delete(r.heard, id)
	if r.Bug == "execute-before-commit" && (r.done[id] || slices.Contains(r.pending, id)) {
		return // the planted branch comes here twice
	}
	r.commits = append(r.commits, id)
	for r.records[ID{id.Owner, r.complete[id.Owner] + 1}].Status == Committed {
		r.complete[id.Owner]++
	}
	if v.isNoop() {
		delete(r.callers, id)
		r.done[id] = true
		return
	}
	r.pending = append(r.pending, id)
	if r.Bug == "wait-for-unknown" {
		return
	}
	for q := range r.servers {
		for r.wanted[q] < v.Deps[q] {
			r.wanted[q]++
			if dep := (ID{sim.NodeID(q), r.wanted[q]}); r.records[dep].Status != Committed {
				r.watch(env, dep)
			}
		}
	}
}

// isReady reports whether everything that a command may depend on is committed here.
func (r *Replica) isReady(v Value) bool {
	for q, n := range v.Deps {
		if r.Bug == "highest-dep-only" {
			if n > r.floor[q] && r.records[ID{sim.NodeID(q), n}].Status != Committed {
				return false
			}
			continue
		}
		if n > r.complete[q] {
			return false
		}
	}
	return true
}

// dependency returns the last command of row q that v depends on. That command depends on the earlier ones of its row.
func (r *Replica) dependency(v Value, q int) (ID, bool) {
	for n := v.Deps[q]; n > r.floor[q]; n-- {
		id := ID{sim.NodeID(q), n}
		if r.records[id].Value.Op.Key == v.Op.Key {
			return id, true
		}
		if r.Bug == "highest-dep-only" {
			break
		}
	}
	return ID{}, false
}

// execute runs each strongly connected component whose dependencies are all committed (Tarjan's algorithm).
func (r *Replica) execute(env *sim.Env) {
	index := map[ID]int{} // from 1; an aborted search leaves its commands blocked
	var stack []ID
	root := 0
	var visit func(id ID) (low int, ok bool)
	visit = func(id ID) (int, bool) {
		low := len(index) + 1
		index[id] = low
		v := r.records[id].Value
		if !r.isReady(v) {
			return 0, false
		}
		base := len(stack)
		stack = append(stack, id)
		for q := range r.servers {
			dep, exists := r.dependency(v, q)
			if !exists || r.done[dep] {
				continue
			}
			reach, ok := index[dep], index[dep] >= root
			if reach == 0 {
				reach, ok = visit(dep)
			}
			if !ok {
				return 0, false
			}
			low = min(low, reach)
		}
		if low == index[id] {
			r.run(env, stack[base:])
			stack = stack[:base]
		}
		return low, true
	}
	for _, id := range r.pending {
		if index[id] == 0 && !r.done[id] {
			stack, root = stack[:0], len(index)+1
			visit(id)
		}
	}
	r.pending = slices.DeleteFunc(r.pending, func(id ID) bool { return r.done[id] })
}

// run executes one component in an order on which all replicas agree.
func (r *Replica) run(env *sim.Env, ids []ID) {
	slices.SortStableFunc(ids, func(a, b ID) int {
		bySeq := cmp.Compare(r.records[a].Value.Seq, r.records[b].Value.Seq)
		if r.Bug == "no-tie-break" {
			return bySeq
		}
		return cmp.Or(bySeq, cmp.Compare(a.Owner, b.Owner), cmp.Compare(a.N, b.N))
	})
	for _, id := range ids {
		op := r.records[id].Value.Op
		var result kv.Result
		if op.Kind == kv.Put {
			r.data[op.Key] = op.Value
		} else {
			result.Value, result.Found = r.data[op.Key]
		}
		r.done[id] = true
		r.counts[op.Key]++
		at := place{op.Key, r.counts[op.Key]}
		r.executed = append(r.executed, id)
		r.places = append(r.places, at)
		r.atPlace[at] = id
		r.unsaved++
		if c, ok := r.callers[id]; ok {
			delete(r.callers, id)
			env.Send(c.client, kv.Reply{ID: c.request, Status: kv.OK, Result: result})
		}
	}
}
