package twophase

import (
	"lightcone/protocols/classics/commit"
	"lightcone/protocols/classics/kit"
	"lightcone/sim"
)

// Process is the coordinator, or a participant.
type Process struct {
	Params
	commit.Site
	yes     kit.Voters
	timer   sim.Timer
	history commit.History
}

// Init starts the transaction, or resumes from the log.
func (p *Process) Init(env *sim.Env) {
	p.history.Start(env)
	switch p.Recover(env); {
	case p.State == commit.Uncertain:
		p.ask(env)
	case p.State.Decided():
	case env.ID() == commit.Coordinator:
		env.After(p.Start, "begin")
	default:
		p.timer = env.After(p.Start+p.Patience, "timeout")
	}
}

// Receive implements both phases and answers uncertain sites.
func (p *Process) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	defer p.history.Record(&p.Site, p.State, from, m)
	switch m {
	case commit.VoteReq:
		p.Vote(env, p.Against)
		env.Reset(p.timer, p.Patience)
	case commit.Yes:
		p.yes = p.yes.With(from)
		if p.yes.Len() == env.Nodes()-1 {
			p.announce(env, commit.Commit)
		}
	case commit.No:
		p.announce(env, commit.Abort)
	case commit.Commit, commit.Abort:
		p.Decide(env, m.(commit.Message))
	case commit.DecisionReq:
		p.Help(env, from)
	default:
		panic(kit.Unknown(m))
	}
	if p.State.Decided() {
		env.Cancel(p.timer)
	}
}

// Timeout aborts, unless the site has voted yes and so can no longer abort on its own.
func (p *Process) Timeout(env *sim.Env, tag any) {
	defer p.history.Record(&p.Site, p.State, sim.Nobody, nil)
	switch coordinator := env.ID() == commit.Coordinator; {
	case tag == "begin":
		env.Broadcast(commit.VoteReq)
		p.timer = env.After(p.Patience, "timeout")
	case coordinator && p.Bug == "silence-is-yes":
		p.announce(env, commit.Commit)
	case coordinator:
		p.announce(env, commit.Abort)
	case p.State == commit.Working, p.Bug == "uncertain-aborts":
		p.Decide(env, commit.Abort)
	default:
		p.ask(env)
	}
}

// announce is the second phase. The outcome is final once the coordinator's record is durable.
func (p *Process) announce(env *sim.Env, decision commit.Message) {
	switch {
	case p.State.Decided():
	case p.Bug == "send-before-log":
		env.Broadcast(decision)
		p.Decide(env, decision)
	default:
		p.Decide(env, decision)
		env.Broadcast(decision)
	}
}

// ask is the cooperative termination protocol.
func (p *Process) ask(env *sim.Env) {
	env.Broadcast(commit.DecisionReq)
	if p.Bug != "asks-once" {
		p.timer = env.After(p.Patience, "timeout")
	}
}

// Clone returns an independent copy.
func (p *Process) Clone() sim.Process { return new(*p) }
