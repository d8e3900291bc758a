// Package election is how Raft elects a leader, without a log (Ongaro and Ousterhout, In search of an understandable
// consensus algorithm, USENIX ATC 2014, section 5.2 and figure 2).
package election

import (
	"fmt"
	"time"

	"lightcone/sim"
)

// A leader sends a Heartbeat every beat. An election timeout lasts from patience to twice that.
const beat, patience = 50 * time.Millisecond, 150 * time.Millisecond

const follower, candidate, leader = "follower", "candidate", "leader"

// The messages carry the sender's term. A node that refuses its vote sends nothing.
type (
	RequestVote struct{ Term int }
	Vote        struct{ Term int }
	Heartbeat   struct{ Term int }
)

// ballot is what has to outlive a crash.
type ballot struct {
	Term     int
	VotedFor sim.NodeID // in that term, or sim.Nobody
}

// Process is one server. After a crash the node gets a new one.
type Process struct {
	ballot
	role  string
	votes map[sim.NodeID]bool // who has voted for this candidate in this term
	timer sim.Timer
}

// State is what the judge sees.
func (p *Process) State() (term int, votedFor sim.NodeID, leads bool) {
	return p.Term, p.VotedFor, p.role == leader
}

// Badge is what the picture writes on the node's lane.
func (p *Process) Badge() (role, text string) { return p.role, fmt.Sprint("term ", p.Term) }

// Init is called at the start, and after every crash.
func (p *Process) Init(env *sim.Env) {
	p.role, p.VotedFor = follower, sim.Nobody
	if b, ok := env.Recall("ballot"); ok {
		p.ballot = b.(ballot)
	}
	p.wait(env)
}

// Timeout is called when the alarm rings.
func (p *Process) Timeout(env *sim.Env, _ any) {
	if p.role == leader {
		p.lead(env)
	} else {
		p.stand(env)
	}
}

// Receive is called with each message that arrives: maybe late, maybe twice.
func (p *Process) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case RequestVote:
		p.catchUp(env, m.Term)
		p.onRequestVote(env, from, m)
	case Vote:
		p.onVote(env, from, m)
	case Heartbeat:
		p.catchUp(env, m.Term)
		p.onHeartbeat(env, m)
	default:
		panic(fmt.Sprintf("election: message is a %T, want a RequestVote, a Vote or a Heartbeat", m))
	}
}

// alarm has Timeout called after d, instead of when it was due.
func (p *Process) alarm(env *sim.Env, d time.Duration) {
	env.Cancel(p.timer)
	p.timer = env.After(d, nil)
}

// wait sets the alarm to an election timeout (env.Rand().Duration).
func (p *Process) wait(env *sim.Env) {
	// HOLE 1
}

// mark changes the ballot, so that Init finds it after a crash (env.Persist).
func (p *Process) mark(env *sim.Env, b ballot) {
	// HOLE 2
}

// stand begins an election in the next term (env.ID, env.Broadcast). The election may have no winner.
func (p *Process) stand(env *sim.Env) {
	// HOLE 3
}

// catchUp makes a node that hears of a later term a follower in that term.
func (p *Process) catchUp(env *sim.Env, term int) {
	// HOLE 4
}

// onRequestVote gives the node's vote, if it may (env.Send).
func (p *Process) onRequestVote(env *sim.Env, from sim.NodeID, m RequestVote) {
	// HOLE 5
}

// onVote counts a vote. A candidate with a majority of env.Nodes() leads.
func (p *Process) onVote(env *sim.Env, from sim.NodeID, m Vote) {
	// HOLE 6
}

// lead tells the others that the term has a leader, now and a beat later.
func (p *Process) lead(env *sim.Env) {
	// HOLE 7
}

// onHeartbeat follows the leader of the node's term.
func (p *Process) onHeartbeat(env *sim.Env, m Heartbeat) {
	// HOLE 8
}
