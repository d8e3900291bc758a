// Package replication is a lab that implements Raft's log replication and a key-value store on top of it (Ongaro and
// Ousterhout, In search of an understandable consensus algorithm, USENIX ATC 2014, sections 5.3, 5.4 and 8).
package replication

import (
	"fmt"
	"time"

	"lightcone/notebooks/checks/judge/wire"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Process is one server. A node that restarts gets a new Process.
type Process struct {
	wire.State // Term, VotedFor and Log

	role   string
	leader sim.NodeID // the leader of this term, or sim.Nobody
	votes  map[sim.NodeID]bool
	timer  sim.Timer

	commit  int // the last index that is known to be committed
	applied int // the last index that has been executed

	// A leader has one element for each server.
	next  []int // the index of the next entry to send
	match []int // the last index up to which the server's log is known to equal this one

	data     map[string]string
	sessions map[sim.NodeID]session // by client
}

// session is the latest request of a client that has been executed.
type session struct {
	id     uint64
	result kv.Result
}

// Stage 1: agreement.

// propose appends a client's command to the leader's log and starts to replicate it (use save and broadcast).
func (p *Process) propose(env *sim.Env, c wire.Command) {
	// GAP 1
}

// replicate sends a follower an AppendEntries with the entries that it may lack, even if there are none.
func (p *Process) replicate(env *sim.Env, to sim.NodeID) {
	// GAP 2
}

// accept stores the entries of m that the log lacks, updates the commit index and acknowledges m. The log has the entry
// at m.PrevIndex, and none of its entries conflicts with m.
func (p *Process) accept(env *sim.Env, from sim.NodeID, m wire.AppendEntries) {
	// GAP 3
}

// onAccepted records that a follower's log equals the leader's up to index.
func (p *Process) onAccepted(from sim.NodeID, index int) {
	// GAP 4
}

// advance raises the leader's commit index to the last entry that a majority of env.Servers() has and that mayCommit
// allows.
func (p *Process) advance(env *sim.Env) {
	// GAP 5
}

// Stage 2: repair.

// matches reports whether the entries of m can follow what this log has at m.PrevIndex.
func (p *Process) matches(m wire.AppendEntries) bool {
	// GAP 6
	return true
}

// dropConflicts removes the first entry that conflicts with an entry of m, and all entries after it.
func (p *Process) dropConflicts(m wire.AppendEntries) {
	// GAP 7
}

// onRejected tries a follower again from an earlier entry. index is the highest PrevIndex that is worth trying.
func (p *Process) onRejected(env *sim.Env, from sim.NodeID, index int) {
	// GAP 8
}

// upToDate reports whether a candidate's log is recent enough to get this server's vote.
func (p *Process) upToDate(m wire.RequestVote) bool {
	// GAP 9
	return true
}

// Stage 3: restarts.

// restore reads back what save wrote before a crash, if anything (use env.Recall).
func (p *Process) restore(env *sim.Env) {
	// GAP 10
}

// Stage 4: the commit rule.

// mayCommit reports whether the leader may commit the entry at index because a majority has it.
func (p *Process) mayCommit(index int) bool {
	// GAP 11
	return true
}

// Stage 5: the store.

// execute applies op to the data. op.Kind is kv.Get, kv.Put or kv.Append, and an Append to a missing key creates it.
// Only a Get has a result: set both Value and Found.
func (p *Process) execute(op kv.Op) kv.Result {
	// GAP 12
	return kv.Result{}
}

// executeOnce returns the result of a committed command, which may be in the log more than once.
func (p *Process) executeOnce(c wire.Command) kv.Result {
	// GAP 13
	return p.execute(c.Op)
}

// The rest of this file is complete.

// A leader sends to its followers every beat. An election timeout is between patience and twice that.
const beat, patience = 50 * time.Millisecond, 150 * time.Millisecond

const follower, candidate, leader = "follower", "candidate", "leader"

// Badge returns the label that diagrams show on the node's timeline.
func (p *Process) Badge() (role, text string) {
	return p.role, fmt.Sprintf("term %d, log %d, commit %d", p.Term, p.Log.Last(), p.commit)
}

// Init is called at the start and after every restart.
func (p *Process) Init(env *sim.Env) {
	p.role, p.leader, p.VotedFor = follower, sim.Nobody, sim.Nobody
	p.data, p.sessions = map[string]string{}, map[sim.NodeID]session{}
	p.restore(env)
	p.wait(env)
}

// Timeout is called when the timer fires.
func (p *Process) Timeout(env *sim.Env, _ any) {
	if p.role == leader {
		p.broadcast(env)
	} else {
		p.stand(env)
	}
}

// Receive is called for each message that arrives. Messages may be late or duplicated.
func (p *Process) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case kv.Request:
		p.onRequest(env, from, m)
	case wire.RequestVote:
		p.catchUp(env, m.Term)
		p.onRequestVote(env, from, m)
	case wire.Vote:
		p.onVote(env, from, m)
	case wire.AppendEntries:
		p.catchUp(env, m.Term)
		p.onAppendEntries(env, from, m)
	case wire.AppendReply:
		p.catchUp(env, m.Term)
		p.onAppendReply(env, from, m)
	default:
		panic(fmt.Sprintf("replication: message is a %T, want a kv.Request or a message of package wire", m))
	}
	p.apply(env)
}

// save makes the term, the vote and the log durable.
func (p *Process) save(env *sim.Env) {
	env.Persist(wire.Key, wire.State{Term: p.Term, VotedFor: p.VotedFor, Log: p.Log.After(0)})
}

func (p *Process) onRequest(env *sim.Env, from sim.NodeID, m kv.Request) {
	if p.role != leader {
		env.Send(from, kv.Reply{ID: m.ID, Status: kv.NotLeader, Leader: p.leader})
		return
	}
	p.propose(env, wire.Command{Client: from, ID: m.ID, Op: m.Op})
}

// broadcast calls replicate for every follower and schedules the next round.
func (p *Process) broadcast(env *sim.Env) {
	for id := range sim.NodeID(env.Servers()) {
		if id != env.ID() {
			p.replicate(env, id)
		}
	}
	p.alarm(env, beat)
}

func (p *Process) onAppendEntries(env *sim.Env, from sim.NodeID, m wire.AppendEntries) {
	if m.Term < p.Term {
		return
	}
	p.role, p.leader = follower, from
	p.wait(env)
	if !p.matches(m) {
		env.Send(from, wire.AppendReply{Term: p.Term, Index: min(m.PrevIndex-1, p.Log.Last())})
		return
	}
	p.dropConflicts(m)
	p.accept(env, from, m)
}

func (p *Process) onAppendReply(env *sim.Env, from sim.NodeID, m wire.AppendReply) {
	switch {
	case p.role != leader || m.Term != p.Term:
	case m.OK:
		p.onAccepted(from, m.Index)
		p.advance(env)
	default:
		p.onRejected(env, from, m.Index)
	}
}

// apply executes the newly committed entries. A leader answers the clients of the entries from its own term; other
// clients retry.
func (p *Process) apply(env *sim.Env) {
	for p.applied < p.commit {
		p.applied++
		e := p.Log.At(p.applied)
		if e.Command == (wire.Command{}) {
			continue
		}
		result := p.executeOnce(e.Command)
		if p.role == leader && e.Term == p.Term {
			env.Send(e.Command.Client, kv.Reply{ID: e.Command.ID, Status: kv.OK, Result: result})
		}
	}
}

// alarm resets the timer, so that Timeout is called after d.
func (p *Process) alarm(env *sim.Env, d time.Duration) {
	env.Cancel(p.timer)
	p.timer = env.After(d, nil)
}

// wait resets the timer to a random election timeout.
func (p *Process) wait(env *sim.Env) { p.alarm(env, env.Rand().Duration(patience, 2*patience)) }

// stand starts an election in the next term.
func (p *Process) stand(env *sim.Env) {
	p.Term, p.VotedFor = p.Term+1, env.ID()
	p.save(env)
	p.role, p.leader, p.votes = candidate, sim.Nobody, map[sim.NodeID]bool{env.ID(): true}
	env.BroadcastToServers(wire.RequestVote{Term: p.Term, LastIndex: p.Log.Last(), LastTerm: p.Log.TermAt(p.Log.Last())})
	p.wait(env)
}

// catchUp makes a node that sees a later term a follower in that term. A follower's timer keeps running, so that a
// candidate that cannot win does not delay one that can.
func (p *Process) catchUp(env *sim.Env, term int) {
	if term <= p.Term {
		return
	}
	if p.role == leader {
		p.wait(env)
	}
	p.Term, p.VotedFor, p.role, p.leader = term, sim.Nobody, follower, sim.Nobody
	p.save(env)
}

func (p *Process) onRequestVote(env *sim.Env, from sim.NodeID, m wire.RequestVote) {
	if m.Term == p.Term && (p.VotedFor == sim.Nobody || p.VotedFor == from) && p.upToDate(m) {
		p.VotedFor = from
		p.save(env)
		env.Send(from, wire.Vote{Term: p.Term})
		p.wait(env)
	}
}

func (p *Process) onVote(env *sim.Env, from sim.NodeID, m wire.Vote) {
	if p.role != candidate || m.Term != p.Term {
		return
	}
	p.votes[from] = true
	if len(p.votes) <= env.Servers()/2 {
		return
	}
	p.role, p.leader = leader, env.ID()
	p.next, p.match = make([]int, env.Servers()), make([]int, env.Servers())
	for id := range p.next {
		p.next[id] = p.Log.Last() + 1
	}
	p.broadcast(env)
}
