package paxos

import (
	"cmp"
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/classics/synod"
	"lightcone/sim"
)

// Process is an acceptor, a learner, and perhaps a proposer.
type Process struct {
	Params
	synod.Ledger
	Learnt  string
	ballot               // zero while no ballot is in progress
	seen    synod.Ballot // the highest ballot seen
	timer   sim.Timer
	history history
}

type ballot struct {
	n                 synod.Ballot
	highest           synod.Proposal // the highest proposal among the promises
	v                 string         // the proposed value; empty in phase 1
	promises, accepts kit.Voters
}

// Init reads the ledger. A proposer has promised its own ballots, so it never reuses a ballot number.
func (p *Process) Init(env *sim.Env) {
	if p.Bug != "ledger-forgotten" {
		p.Ledger = synod.Load(env)
	}
	p.seen = p.Promised
	if int(env.ID()) < p.Proposers {
		p.set(env, time.Duration(env.ID())*p.Stagger, "propose")
	} else {
		p.set(env, p.Patience, "ask")
	}
}

// Timeout begins phase 1, gives up a ballot, or asks what was chosen.
func (p *Process) Timeout(env *sim.Env, tag any) {
	switch tag {
	case "propose":
		p.ballot = ballot{n: p.seen.Next(env.ID())}
		p.history.reported = synod.Proposal{}
		p.set(env, p.Patience, "give up")
		kit.TellAll(env, p, Prepare{p.n})
	case "give up":
		p.history.end(p.ballot, synod.Ballot{})
		p.backOff(env)
	case "ask":
		p.set(env, p.Patience, tag)
		env.Broadcast(Query{})
	}
}

// Receive plays all three roles.
func (p *Process) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Prepare:
		if p.admits(env, m.N) {
			p.Save(env)
			kit.Tell(env, p, from, Promise{m.N, p.Accepted.At(0)})
		}
	case Promise:
		p.onPromise(env, from, m)
	case Accept:
		if p.Bug == "promise-broken" || p.admits(env, m.N) {
			p.Accepted = p.Accepted.With(0, synod.Proposal(m))
			p.Save(env)
			p.Phase2.Acknowledge(env, p, from, Accepted{m.N})
		}
	case Accepted:
		if m.N == p.n {
			p.accepts = p.accepts.With(from)
			if p.accepts.Len() >= p.Phase2.Of(env.Nodes()) {
				p.history.won = true
				kit.TellAll(env, p, Chosen(p.v))
			}
		}
	case Refused:
		p.see(env, m.N)
	case Chosen:
		p.history.end(p.ballot, synod.Ballot{})
		p.Learnt, p.ballot = string(m), ballot{}
		env.Cancel(p.timer)
	case Query:
		if p.Learnt != "" {
			env.Send(from, Chosen(p.Learnt))
		}
	default:
		panic(kit.Unknown(m))
	}
}

// admits is the acceptor's only rule, P1a: accept nothing below the promised ballot.
func (p *Process) admits(env *sim.Env, n synod.Ballot) bool {
	if n.Less(p.Promised) {
		env.Send(n.By, Refused{p.Promised})
		return false
	}
	p.Promised = n
	p.see(env, n)
	return true
}

// onPromise starts phase 2 with the value that P2c requires.
func (p *Process) onPromise(env *sim.Env, from sim.NodeID, m Promise) {
	if m.N != p.n || p.v != "" {
		return
	}
	if p.highest.N.Less(m.Last.N) && p.Bug != "own-value" || p.Bug == "last-promise-wins" {
		p.highest = m.Last
	}
	p.history.promised(from, m.Last)
	p.promises = p.promises.With(from)
	if p.promises.Len() >= p.Phase1.Of(env.Nodes()) {
		p.v = cmp.Or(p.highest.V, synod.Letter(env.ID()))
		kit.TellAll(env, p, Accept{p.n, p.v})
	}
}

func (p *Process) see(env *sim.Env, n synod.Ballot) {
	if p.seen.Less(n) {
		p.seen = n
	}
	if p.n.Round > 0 && p.n.Less(n) {
		p.history.end(p.ballot, n)
		p.backOff(env)
	}
}

func (p *Process) backOff(env *sim.Env) {
	p.ballot = ballot{}
	p.set(env, env.Rand().Duration(0, p.Backoff), "propose")
}

func (p *Process) set(env *sim.Env, d time.Duration, tag any) {
	env.Cancel(p.timer)
	p.timer = env.After(d, tag)
}

// Clone returns an independent copy.
func (p *Process) Clone() sim.Process { return new(*p) }

// Badge shows the learned value, the current ballot or the accepted value.
func (p *Process) Badge() (role, text string) {
	switch {
	case p.Learnt != "":
		return "learnt", p.Learnt
	case p.n.Round > 0:
		return "proposer", p.n.String()
	}
	return "acceptor", p.Accepted.At(0).V
}
