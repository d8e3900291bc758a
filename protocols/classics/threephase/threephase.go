package threephase

import (
	"lightcone/protocols/classics/commit"
	"lightcone/protocols/classics/kit"
	"lightcone/sim"
)

// The messages in addition to those of two-phase commit. The reply to a StateReq is a commit.State or the decision.
const (
	PreCommit commit.Message = "precommit"
	Ack       commit.Message = "ack"
	StateReq  commit.Message = "state?"
)

// Process is a site.
type Process struct {
	Params
	commit.Site
	ticks     int            // timeouts so far; each site's turn lasts three
	asked     commit.Message // as coordinator, the request that awaits replies
	answered  kit.Voters
	recovered kit.Voters // sites known to have recovered undecided
	timer     sim.Timer
	history   commit.History
}

// Init starts the turns, or resumes from the log.
func (p *Process) Init(env *sim.Env) {
	p.history.Start(env)
	switch p.Recover(env); {
	case p.State == commit.Working:
		p.Timeout(env, "tick")
	case p.State.Decided():
	case p.Bug == "recovers-alone":
		p.decide(env, commit.Abort)
	default:
		p.Timeout(env, "ask")
	}
}

// Receive implements the three phases and the termination protocol.
func (p *Process) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	defer p.history.Record(&p.Site, p.State, from, m)
	switch m {
	case commit.VoteReq:
		p.Vote(env, p.Against)
	case commit.Yes:
		p.count(env, from, commit.VoteReq)
	case PreCommit:
		if !p.State.Decided() && env.Incarnation() == 0 {
			p.State = commit.Committable
			env.Send(from, Ack)
		}
	case Ack:
		p.count(env, from, PreCommit)
	case commit.Commit:
		p.decide(env, commit.Commit)
	case commit.No, commit.Abort:
		p.decide(env, commit.Abort)
	case StateReq:
		p.history.Follow(from)
		if !p.Help(env, from) && env.Incarnation() == 0 {
			env.Send(from, p.State)
		}
	case commit.Uncertain, commit.Committable:
		if p.asked == StateReq && m == commit.Committable {
			p.State = commit.Committable
		}
		p.count(env, from, StateReq)
	case commit.DecisionReq:
		p.recovered = p.recovered.With(from)
		if !p.Help(env, from) && env.Incarnation() > 0 && p.recovered.Len() == env.Nodes()-1 {
			p.decide(env, commit.Abort) // all have failed, and none had decided
		}
	default:
		panic(kit.Unknown(m))
	}
}

// Timeout ends a phase, or begins the site's turn.
func (p *Process) Timeout(env *sim.Env, tag any) {
	defer p.history.Record(&p.Site, p.State, sim.Nobody, nil)
	if p.State.Decided() {
		return
	}
	p.timer = env.After(p.Patience, tag)
	switch turn := 3 * int(env.ID()); {
	case tag == "ask":
		env.Broadcast(commit.DecisionReq)
		return
	case p.ticks == 0 && turn == 0:
		p.Log(env, commit.Uncertain)
		p.ask(env, commit.VoteReq)
	case p.ticks == 1 && (p.State == commit.Working || p.asked == commit.VoteReq):
		p.decide(env, commit.Abort)
	case p.ticks == 3 && p.Bug == "timeout-decides":
		p.conclude(env)
	case p.ticks == turn:
		p.history.Follow(env.ID())
		p.ask(env, StateReq)
	case p.asked == StateReq, p.ticks == turn+2:
		p.conclude(env) // sites that have not replied have crashed
	}
	p.ticks++
}

func (p *Process) ask(env *sim.Env, question commit.Message) {
	p.asked, p.answered = question, 0
	env.Broadcast(question)
}

func (p *Process) count(env *sim.Env, from sim.NodeID, question commit.Message) {
	if p.asked != question {
		return
	}
	p.answered = p.answered.With(from)
	if p.answered.Len() == env.Nodes()-1 {
		p.conclude(env)
	}
}

// conclude takes the coordinator's next step once all running sites have replied.
func (p *Process) conclude(env *sim.Env) {
	switch committable := p.State == commit.Committable; {
	case p.asked == commit.VoteReq, p.asked == StateReq && committable:
		p.State = commit.Committable
		p.ask(env, PreCommit)
	case committable:
		p.decide(env, commit.Commit)
	default:
		p.decide(env, commit.Abort)
	}
}

func (p *Process) decide(env *sim.Env, decision commit.Message) {
	p.Decide(env, decision)
	if p.asked != "" {
		env.Broadcast(decision)
	}
	p.asked = ""
	env.Cancel(p.timer)
}

// Clone returns an independent copy.
func (p *Process) Clone() sim.Process { return new(*p) }
