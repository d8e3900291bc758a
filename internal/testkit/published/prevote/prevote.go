package prevote

import (
	"fmt"
	"math/bits"
	"time"

	"lightcone/sim"
)

// Nodes is the size of the cluster.
const Nodes = 5

const (
	heartbeatEvery  = 100 * time.Millisecond
	electionTimeout = time.Second // the shortest; each timer takes up to twice as long
	beatsPerCheck   = int(electionTimeout / heartbeatEvery)
)

// Params configures the protocol. The zero value has the bug.
type Params struct {
	CheckQuorum bool // a leader steps down unless it hears from a majority in each election timeout
}

// New is the process factory.
func (p Params) New(sim.NodeID) sim.Process { return &node{checkQuorum: p.CheckQuorum} }

// The messages. Each has the current term of the node that has sent the request, except for Ack.
type (
	PreVote   struct{ Term int }
	PreVoted  struct{ Term int }
	Vote      struct{ Term int }
	Voted     struct{ Term int }
	Heartbeat struct{ Term, N int }
	Ack       struct{ Term, N int } // has its sender's term, so it also tells a stale node of a later one
)

// The roles.
const (
	follower     = "follower"
	precandidate = "precandidate"
	candidate    = "candidate"
	leader       = "leader"
)

// The tags of the timers.
const (
	electionTimer  = "election"
	heartbeatTimer = "beat"
)

// nodeSet has one bit for each node.
type nodeSet uint

func (s *nodeSet) add(id sim.NodeID) { *s |= 1 << id }
func (s nodeSet) isMajority() bool   { return bits.OnesCount(uint(s)) > Nodes/2 }
func only(id sim.NodeID) nodeSet     { return 1 << id }

const hardStateKey = "hard"

type hardState struct {
	Term  int
	Voted bool
}

type node struct {
	hardState
	checkQuorum bool
	role        string
	timer       sim.Timer
	votes       nodeSet // or pre-votes

	heard   bool // from any leader, since the last restart
	heardAt sim.Local

	// These are a leader's.
	beats  int
	acks   nodeSet // of the latest heartbeat
	active nodeSet // the nodes that have acknowledged a heartbeat since the last check
}

func (n *node) Badge() (role, text string) { return n.role, fmt.Sprint("term ", n.Term) }

func (n *node) Init(env *sim.Env) {
	if saved, ok := env.Recall(hardStateKey); ok {
		n.hardState = saved.(hardState)
	}
	n.become(env, follower)
}

func (n *node) Timeout(env *sim.Env, tag any) {
	if tag == heartbeatTimer {
		n.beat(env)
		return
	}
	n.become(env, precandidate)
	env.Broadcast(PreVote{Term: n.Term})
}

func (n *node) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case PreVote:
		n.onPreVote(env, from, m)
	case PreVoted:
		n.onPreVoted(env, from, m)
	case Vote:
		n.onVote(env, from, m)
	case Voted:
		n.onVoted(env, from, m)
	case Heartbeat:
		n.onHeartbeat(env, from, m)
	case Ack:
		n.onAck(env, from, m)
	}
}

func (n *node) onPreVote(env *sim.Env, from sim.NodeID, m PreVote) {
	if m.Term < n.Term {
		env.Send(from, Ack{Term: n.Term})
		return
	}
	hearsLeader := n.heard && env.Now().Sub(n.heardAt) < electionTimeout
	if n.role != leader && !hearsLeader {
		env.Send(from, PreVoted(m))
	}
}

func (n *node) onPreVoted(env *sim.Env, from sim.NodeID, m PreVoted) {
	if n.role != precandidate || m.Term != n.Term {
		return
	}
	n.votes.add(from)
	if n.votes.isMajority() {
		n.save(env, hardState{Term: n.Term + 1, Voted: true})
		n.become(env, candidate)
		env.Broadcast(Vote{Term: n.Term})
	}
}

func (n *node) onVote(env *sim.Env, from sim.NodeID, m Vote) {
	n.followLaterTerm(env, m.Term)
	if m.Term == n.Term && !n.Voted {
		n.save(env, hardState{Term: n.Term, Voted: true})
		env.Send(from, Voted(m))
	}
}

func (n *node) onVoted(env *sim.Env, from sim.NodeID, m Voted) {
	n.followLaterTerm(env, m.Term)
	if m.Term != n.Term || n.role != candidate {
		return
	}
	n.votes.add(from)
	if n.votes.isMajority() {
		n.role = leader
		n.beats = 0
		n.active = only(env.ID())
		env.Cancel(n.timer)
		n.beat(env)
	}
}

func (n *node) beat(env *sim.Env) {
	n.beats++
	// Bug: without this check, a leader that has lost its majority goes on, and its followers refuse their pre-votes.
	if n.checkQuorum && n.beats%beatsPerCheck == 0 {
		if !n.active.isMajority() {
			// Fix: the heartbeats end, so the followers may elect another leader.
			n.become(env, follower)
			return
		}
		n.active = only(env.ID())
	}
	n.acks = only(env.ID())
	env.Broadcast(Heartbeat{Term: n.Term, N: n.beats})
	n.timer = env.After(heartbeatEvery, heartbeatTimer)
}

func (n *node) onHeartbeat(env *sim.Env, from sim.NodeID, m Heartbeat) {
	n.followLaterTerm(env, m.Term)
	if m.Term == n.Term {
		n.heard = true
		n.heardAt = env.Now()
		n.become(env, follower)
	}
	env.Send(from, Ack{Term: n.Term, N: m.N})
}

func (n *node) onAck(env *sim.Env, from sim.NodeID, m Ack) {
	n.followLaterTerm(env, m.Term)
	if m.Term == n.Term && n.role == leader && m.N == n.beats {
		n.acks.add(from)
		n.active.add(from)
	}
}

func (n *node) followLaterTerm(env *sim.Env, term int) {
	if term > n.Term {
		n.save(env, hardState{Term: term})
		n.become(env, follower)
	}
}

// become takes any role but that of the leader, and restarts the election timer.
func (n *node) become(env *sim.Env, role string) {
	n.role = role
	n.votes = only(env.ID())
	env.Cancel(n.timer)
	jitter := time.Duration(env.Rand().IntN(1000)) * electionTimeout / 1000
	n.timer = env.After(electionTimeout+jitter, electionTimer)
}

func (n *node) save(env *sim.Env, s hardState) {
	n.hardState = s
	env.Persist(hardStateKey, s)
}
