package paxos

import (
	"fmt"

	"lightcone/sim"
)

const (
	// roundKey is where a proposer persists its round, so that it never reuses a proposal number after a restart.
	roundKey = "round"
	// maxNodes spaces the proposal numbers: the last digit of a number is its proposer's ID.
	maxNodes = 10
)

// proposer starts rounds until it learns that one of its proposals was chosen.
type proposer struct {
	Params
	acceptors int    // nodes 0 to acceptors-1 are the acceptors
	round     int    // the number of rounds started, across restarts
	learned   string // the chosen value; empty until it is known

	// The state of the current round.
	n          int // the proposal number
	promises   nodeSet
	best       Proposal // the highest-numbered proposal among the promises, or else the proposer's own value
	acceptSent bool     // phase 2 has begun, so best must not change
	accepts    nodeSet
}

func (p *proposer) Init(env *sim.Env) {
	if saved, ok := env.Recall(roundKey); ok {
		p.round = saved.(int)
	}
	p.startRound(env)
}

func (p *proposer) Timeout(env *sim.Env, _ any) { p.startRound(env) }

func (p *proposer) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Promise:
		p.onPromise(env, from, m)
	case Accepted:
		p.onAccepted(from, m)
	}
}

func (p *proposer) startRound(env *sim.Env) {
	if p.learned != "" || !p.hasTriesLeft() {
		return
	}
	p.round++
	env.Persist(roundKey, p.round)

	p.n = p.round*maxNodes + int(env.ID())
	p.promises = 0
	p.best = Proposal{V: fmt.Sprint("v", int(env.ID()))}
	p.acceptSent = false
	p.accepts = 0
	p.sendToAcceptors(env, Prepare{N: p.n})

	if p.hasTriesLeft() {
		// A random timeout keeps the proposers from preempting each other forever.
		env.After(env.Rand().Duration(p.Retry, 2*p.Retry), nil)
	}
}

func (p *proposer) hasTriesLeft() bool { return p.Tries == 0 || p.round < p.Tries }

func (p *proposer) onPromise(env *sim.Env, from sim.NodeID, m Promise) {
	if m.N != p.n || p.acceptSent {
		return
	}
	p.promises.add(from)
	if m.Last.N > p.best.N {
		p.best = m.Last
	}
	if p.promises.majorityOf(p.acceptors) {
		p.acceptSent = true
		p.sendToAcceptors(env, Accept{N: p.n, V: p.best.V})
	}
}

func (p *proposer) onAccepted(from sim.NodeID, m Accepted) {
	if m.N != p.n {
		return
	}
	p.accepts.add(from)
	if p.accepts.majorityOf(p.acceptors) {
		p.learned = m.V
	}
}

func (p *proposer) sendToAcceptors(env *sim.Env, m sim.Message) {
	for id := range sim.NodeID(p.acceptors) {
		env.Send(id, m)
	}
}
