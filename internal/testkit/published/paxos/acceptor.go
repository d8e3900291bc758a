package paxos

import "lightcone/sim"

// acceptorKey is where an acceptor persists a copy of itself.
const acceptorKey = "acceptor"

type acceptor struct {
	fix      bool
	promised int      // proposals numbered below promised are refused
	last     Proposal // the proposal accepted most recently
}

func (a *acceptor) Init(env *sim.Env) {
	if saved, ok := env.Recall(acceptorKey); ok {
		*a = saved.(acceptor)
	}
}

func (a *acceptor) Timeout(*sim.Env, any) {}

func (a *acceptor) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Prepare:
		a.onPrepare(env, from, m)
	case Accept:
		a.onAccept(env, from, m)
	}
}

func (a *acceptor) onPrepare(env *sim.Env, from sim.NodeID, m Prepare) {
	if m.N <= a.promised {
		return
	}
	a.promised = m.N
	env.Persist(acceptorKey, *a)
	env.Send(from, Promise{N: m.N, Last: a.last})
}

func (a *acceptor) onAccept(env *sim.Env, from sim.NodeID, m Accept) {
	if m.N < a.promised {
		return
	}
	// Bug: the promise may still be below m.N, so a late Accept with a lower number can overwrite this proposal.
	a.last = Proposal(m)
	if a.fix {
		// Fix: accepting a proposal is also a promise to refuse older ones.
		a.promised = m.N
	}
	env.Persist(acceptorKey, *a)
	env.Send(from, Accepted(m))
}
