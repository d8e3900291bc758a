package epaxos

import (
	"slices"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Replica is one server.
type Replica struct {
	Params
	servers int
	records map[ID]Record
	top     Deps             // the highest slot of each row that is on the disk
	latest  map[string]Value // for each key, the highest Seq and the highest slot of each row
	rounds  map[ID]*round    // the instances that this replica drives
	timers  map[ID]sim.Timer // of the instances that it waits for
	heard   map[ID]int       // the highest ballot for which a peer has refused it
	callers map[ID]caller    // the clients that wait for a reply
	executor
	fast, slow int `summary:"-"` // commits of own instances, for the metrics
}

type caller struct {
	client  sim.NodeID
	request uint64
}

// round is one phase of one ballot. A replica's own vote counts at once.
type round struct {
	phase   Status // Unknown while preparing
	ballot  int
	value   Value
	voters  []sim.NodeID
	changed bool     // some PreAcceptOK differed from the proposal
	reports []Record // the PrepareOKs, in the order of voters
}

func (r *Replica) majority() int { return r.servers/2 + 1 }

func (r *Replica) fastQuorum() int {
	if r.Bug == "majority-fast-quorum" {
		return r.majority()
	}
	return r.servers - 1
}

// Init rebuilds the replica from its checkpoint and the later records.
func (r *Replica) Init(env *sim.Env) {
	r.servers = env.Servers()
	r.records = map[ID]Record{}
	r.latest = map[string]Value{}
	r.rounds = map[ID]*round{}
	r.timers = map[ID]sim.Timer{}
	r.heard = map[ID]int{}
	r.callers = map[ID]caller{}
	r.restore(env)
	top, _ := env.Recall("top")
	r.top, _ = top.(Deps)
	for q := range r.servers {
		for n := r.floor[q] + 1; n <= r.top[q]; n++ {
			id := ID{sim.NodeID(q), n}
			if rec, ok := env.Recall(id.String()); ok {
				r.remember(env, id, rec.(Record))
			}
		}
	}
	r.execute(env)
}

// record returns the state of an instance. Those below the checkpoint may be only on the disk.
func (r *Replica) record(env *sim.Env, id ID) Record {
	if id.N <= r.floor[id.Owner] {
		stored, _ := env.Recall(id.String())
		return stored.(Record)
	}
	return r.records[id]
}

// save makes a record durable before any later message of this handler leaves.
func (r *Replica) save(env *sim.Env, id ID, rec Record) {
	if id.N > r.top[id.Owner] {
		r.top[id.Owner] = id.N
		env.Persist("top", r.top)
	}
	stored := rec
	if r.Bug == "promise-overwritten" {
		stored.Promised = stored.Voted
	}
	env.Persist(id.String(), stored)
	r.remember(env, id, rec)
}

func (r *Replica) remember(env *sim.Env, id ID, rec Record) {
	r.records[id] = rec
	if !rec.Value.isNoop() {
		seen := Value{Seq: rec.Value.Seq}
		seen.Deps[id.Owner] = id.N
		r.latest[rec.Value.Op.Key] = r.latest[rec.Value.Op.Key].merged(seen)
	}
	if rec.Status == Committed {
		r.enqueue(env, id, rec.Value)
	} else {
		r.watch(env, id)
	}
}

// watch starts recovery of an instance unless it commits in time.
func (r *Replica) watch(env *sim.Env, id ID) {
	if _, ok := r.timers[id]; !ok {
		r.timers[id] = env.After(env.Rand().Duration(r.Recover, 2*r.Recover), stuck{id})
	}
}

// withConflicts adds the conflicting instances that this replica knows. The owner alone orders its own row.
func (r *Replica) withConflicts(id ID, v Value) Value {
	known := r.latest[v.Op.Key]
	known.Seq++
	known.Deps[id.Owner] = 0
	return v.merged(known)
}

// Receive handles a client's request or a message of another replica.
func (r *Replica) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	r.checkpoint(env)
	switch m := m.(type) {
	case kv.Request:
		r.onRequest(env, from, m)
	case PreAccept:
		r.onPreAccept(env, from, m)
	case PreAcceptOK:
		r.onPreAcceptOK(env, from, m)
	case Accept:
		if r.admits(env, from, m.ID, m.Ballot) {
			r.save(env, m.ID, Record{Status: Accepted, Promised: m.Ballot, Voted: m.Ballot, Value: m.Value})
			env.Send(from, AcceptOK{m.ID, m.Ballot})
		}
	case AcceptOK:
		if d := r.count(from, m.ID, m.Ballot, Accepted); d != nil && len(d.voters) >= r.majority() {
			r.slow++
			r.decide(env, m.ID, d.value)
		}
	case Commit:
		if r.record(env, m.ID).Status != Committed {
			r.save(env, m.ID, Record{Status: Committed, Value: m.Value})
			r.execute(env)
		}
	case Prepare:
		if r.admits(env, from, m.ID, m.Ballot) {
			env.Send(from, PrepareOK{m.ID, m.Ballot, r.promise(env, m.ID, m.Ballot)})
		}
	case PrepareOK:
		r.onPrepareOK(env, from, m)
	case Refuse:
		r.heard[m.ID] = max(r.heard[m.ID], m.Promised)
	}
}

// Timeout starts the recovery of an instance, or gives up its fast path.
func (r *Replica) Timeout(env *sim.Env, tag any) {
	switch t := tag.(type) {
	case stuck:
		delete(r.timers, t.ID)
		r.prepare(env, t.ID)
	case fastOver:
		if d := r.rounds[t.ID]; d != nil && d.ballot == 0 && d.phase == PreAccepted {
			r.accept(env, t.ID, 0, d.value)
		}
	}
}

// admits reports whether the replica may vote in a ballot. If not, it tells the sender why.
func (r *Replica) admits(env *sim.Env, from sim.NodeID, id ID, ballot int) bool {
	rec := r.record(env, id)
	if rec.Status == Committed {
		env.Barrier() // a fast commit is not safe to tell until it is durable
		env.Send(from, Commit{id, rec.Value})
		return false
	}
	if ballot < rec.Promised {
		env.Send(from, Refuse{id, rec.Promised})
		return false
	}
	delete(r.rounds, id) // someone else drives it now
	return true
}

// count adds a vote to the current round. It returns nil if the vote is stale or repeated.
func (r *Replica) count(from sim.NodeID, id ID, ballot int, phase Status) *round {
	d := r.rounds[id]
	if d == nil || d.ballot != ballot || d.phase != phase {
		return nil
	}
	if r.Bug == "count-duplicates" {
		d.voters = append(d.voters, from)
		return d
	}
	if slices.Contains(d.voters, from) {
		return nil
	}
	d.voters = append(d.voters, from)
	return d
}

func (r *Replica) onRequest(env *sim.Env, client sim.NodeID, m kv.Request) {
	id := ID{env.ID(), r.top[env.ID()] + 1}
	r.callers[id] = caller{client, m.ID}
	v := Value{Op: m.Op}
	v.Deps[id.Owner] = r.latest[m.Op.Key].Deps[id.Owner]
	r.preAccept(env, id, 0, v)
}

func (r *Replica) preAccept(env *sim.Env, id ID, ballot int, v Value) {
	v = r.withConflicts(id, v)
	r.save(env, id, Record{Status: PreAccepted, Promised: ballot, Voted: ballot, Value: v})
	r.rounds[id] = &round{phase: PreAccepted, ballot: ballot, value: v, voters: []sim.NodeID{env.ID()}}
	env.BroadcastToServers(PreAccept{id, ballot, v})
}

func (r *Replica) onPreAccept(env *sim.Env, from sim.NodeID, m PreAccept) {
	if !r.admits(env, from, m.ID, m.Ballot) {
		return
	}
	if rec := r.records[m.ID]; rec.Status != Unknown && rec.Voted == m.Ballot {
		return // a duplicate, or the Accept has overtaken it
	}
	v := r.withConflicts(m.ID, m.Value)
	rec := Record{Status: PreAccepted, Promised: m.Ballot, Voted: m.Ballot, Value: v, Unchanged: m.Ballot == 0 && v == m.Value}
	if r.Bug == "volatile-preaccept" {
		r.remember(env, m.ID, rec)
	} else {
		r.save(env, m.ID, rec)
	}
	env.Send(from, PreAcceptOK{m.ID, m.Ballot, v})
}

func (r *Replica) onPreAcceptOK(env *sim.Env, from sim.NodeID, m PreAcceptOK) {
	d := r.count(from, m.ID, m.Ballot, PreAccepted)
	if d == nil {
		return
	}
	d.changed = d.changed || m.Value != d.value
	d.value = d.value.merged(m.Value)
	mayBeFast := d.ballot == 0 && !d.changed
	switch {
	case mayBeFast && len(d.voters) >= r.fastQuorum():
		r.fast++
		r.decide(env, m.ID, d.value)
	case mayBeFast && len(d.voters) == r.majority():
		env.After(r.FastWait, fastOver{m.ID})
	case len(d.voters) >= r.majority():
		r.accept(env, m.ID, d.ballot, d.value)
	}
}

func (r *Replica) accept(env *sim.Env, id ID, ballot int, v Value) {
	r.save(env, id, Record{Status: Accepted, Promised: ballot, Voted: ballot, Value: v})
	r.rounds[id] = &round{phase: Accepted, ballot: ballot, value: v, voters: []sim.NodeID{env.ID()}}
	env.BroadcastToServers(Accept{id, ballot, v})
}

func (r *Replica) decide(env *sim.Env, id ID, v Value) {
	rec := Record{Status: Committed, Value: v}
	if r.Bug == "execute-before-commit" {
		r.remember(env, id, rec)
		r.execute(env)
		r.save(env, id, rec)
		env.BroadcastToServers(Commit{id, v})
		return
	}
	r.save(env, id, rec)
	env.BroadcastToServers(Commit{id, v})
	r.execute(env)
}

// promise joins a ballot, and returns the replica's last vote.
func (r *Replica) promise(env *sim.Env, id ID, ballot int) Record {
	rec := r.records[id]
	if r.Bug == "single-ballot" && rec.Status != Unknown {
		rec.Voted = rec.Promised
	}
	rec.Promised = ballot
	r.save(env, id, rec)
	return rec
}

// prepare starts to recover an instance, with a ballot that only this replica uses.
func (r *Replica) prepare(env *sim.Env, id ID) {
	highest := max(r.records[id].Promised, r.heard[id])
	ballot := (highest/10+1)*10 + int(env.ID())
	own := r.promise(env, id, ballot)
	r.rounds[id] = &round{ballot: ballot, voters: []sim.NodeID{env.ID()}, reports: []Record{own}}
	env.BroadcastToServers(Prepare{id, ballot})
}

func (r *Replica) onPrepareOK(env *sim.Env, from sim.NodeID, m PrepareOK) {
	d := r.count(from, m.ID, m.Ballot, Unknown)
	if d == nil {
		return
	}
	d.reports = append(d.reports, m.Record)
	if len(d.voters) < r.majority() {
		return
	}
	var accepted Record
	var preAccepted, unchanged []Value
	for _, rec := range d.reports {
		if rec.Status == Accepted && (accepted.Status == Unknown || rec.Voted > accepted.Voted) {
			accepted = rec
		}
		if rec.Status == PreAccepted {
			preAccepted = append(preAccepted, rec.Value)
		}
		if rec.Unchanged {
			unchanged = append(unchanged, rec.Value)
		}
	}
	if r.Bug == "recover-first-reply" {
		unchanged = preAccepted
	}
	switch {
	case accepted.Status == Accepted:
		r.accept(env, m.ID, d.ballot, accepted.Value)
	case len(unchanged) >= r.servers/2 && !slices.Contains(d.voters, m.ID.Owner):
		r.accept(env, m.ID, d.ballot, unchanged[0]) // the owner may have committed it on the fast path
	case len(preAccepted) > 0:
		r.preAccept(env, m.ID, d.ballot, preAccepted[0])
	default:
		r.accept(env, m.ID, d.ballot, Value{})
	}
}
