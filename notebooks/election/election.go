// Package election is a lab that implements Raft's leader election, without a log (Ongaro and Ousterhout, In search of
// an understandable consensus algorithm, USENIX ATC 2014, section 5.2 and figure 2).
package election

import (
	"fmt"
	"time"

	"lightcone/sim"
)

// A leader sends a Heartbeat every beat. An election timeout is between patience and twice that.
const beat, patience = 50 * time.Millisecond, 150 * time.Millisecond

const follower, candidate, leader = "follower", "candidate", "leader"

// The messages carry the sender's term. A node that refuses its vote sends nothing.
type (
	RequestVote struct{ Term int }
	Vote        struct{ Term int }
	Heartbeat   struct{ Term int }
)

// ballot is the state that must survive a crash.
type ballot struct {
	Term     int
	VotedFor sim.NodeID // in that term, or sim.Nobody
}

// Process is one server. A node that restarts gets a new Process.
type Process struct {
	ballot
	role  string
	votes map[sim.NodeID]bool // the servers that have voted for this candidate in this term
	timer sim.Timer
}

// State is required by judge.Server. The tests do not call it: they check messages and durable writes.
func (p *Process) State() (term int, votedFor sim.NodeID, leads bool) {
	return p.Term, p.VotedFor, p.role == leader
}

// Badge returns the label that diagrams show on the node's timeline.
func (p *Process) Badge() (role, text string) { return p.role, fmt.Sprint("term ", p.Term) }

// Init is called at the start and after every restart.
func (p *Process) Init(env *sim.Env) {
	p.role, p.VotedFor = follower, sim.Nobody
	if b, ok := env.Recall("ballot"); ok {
		p.ballot = b.(ballot)
	}
	p.wait(env)
}

// Timeout is called when the timer fires.
func (p *Process) Timeout(env *sim.Env, _ any) {
	if p.role == leader {
		p.lead(env)
	} else {
		p.stand(env)
	}
}

// Receive is called for each message that arrives. Messages may be late or duplicated.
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

// alarm resets the timer, so that Timeout is called after d.
func (p *Process) alarm(env *sim.Env, d time.Duration) {
	env.Cancel(p.timer)
	p.timer = env.After(d, nil)
}

// wait resets the timer to a random election timeout (use env.Rand().Duration).
func (p *Process) wait(env *sim.Env) {
	// GAP 1
}

// mark updates the ballot and persists it, so that Init finds it after a crash (use env.Persist).
func (p *Process) mark(env *sim.Env, b ballot) {
	// GAP 2
}

// stand starts an election in the next term (use env.ID and env.Broadcast). The election may have no winner.
func (p *Process) stand(env *sim.Env) {
	// GAP 3
}

// catchUp makes a node that sees a later term a follower in that term.
func (p *Process) catchUp(env *sim.Env, term int) {
	// GAP 4
}

// onRequestVote grants the node's vote if the rules allow it (use env.Send).
func (p *Process) onRequestVote(env *sim.Env, from sim.NodeID, m RequestVote) {
	// GAP 5
}

// onVote counts a vote. A candidate with votes from a majority of env.Nodes() becomes the leader.
func (p *Process) onVote(env *sim.Env, from sim.NodeID, m Vote) {
	// GAP 6
}

// lead sends a heartbeat to the other nodes and schedules the next one.
func (p *Process) lead(env *sim.Env) {
	// GAP 7
}

// onHeartbeat makes the node follow the leader of its term.
func (p *Process) onHeartbeat(env *sim.Env, m Heartbeat) {
	// GAP 8
}
