package multipaxos

import (
	"cmp"
	"slices"
	"strings"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/classics/synod"
	"lightcone/sim"
)

// Process is an acceptor and a learner for all slots, and at times the leader.
type Process struct {
	Params
	synod.Ledger
	Log synod.Slots[string] // the learned values; empty strings are gaps
	own []string            // this node's commands
	proposer
	timer sim.Timer
}

// Init reads the ledger. The log is learned again from scratch.
func (p *Process) Init(env *sim.Env) {
	p.Ledger = synod.Load(env)
	if env.ID() == 0 && env.Incarnation() == 0 {
		p.Timeout(env, "stand")
	} else {
		p.wait(env)
	}
}

// Timeout sends a heartbeat on the leader, and starts phase 1 on any other node.
func (p *Process) Timeout(env *sim.Env, _ any) {
	if p.leads {
		p.beat(env)
		return
	}
	p.proposer = proposer{}
	kit.TellAll(env, p, Message{p.Promised.Next(env.ID()), Prepare{}})
}

// Receive ignores messages from ballots below the promised one, except for Chosen.
func (p *Process) Receive(env *sim.Env, from sim.NodeID, message sim.Message) {
	m := message.(Message)
	if c, ok := m.Body.(Chosen); ok {
		p.learn(c)
		return
	}
	if m.N.Less(p.Promised) {
		return
	}
	p.Promised = m.N
	if m.N.By != env.ID() {
		p.proposer = proposer{}
	}
	if !p.leads {
		p.wait(env)
	}
	switch body := m.Body.(type) {
	case Prepare:
		p.Save(env)
		kit.Tell(env, p, from, Message{m.N, Promise(p.Accepted)})
	case Accept:
		p.Accepted = p.Accepted.With(body.Slot, synod.Proposal{N: m.N, V: body.V})
		p.Save(env)
		p.Phase2.Acknowledge(env, p, from, Message{m.N, Accepted(body)})
	case Heartbeat:
		env.Send(from, Message{m.N, Status{p.known(), p.missing(p.own), body.due}})
	case Promise:
		p.onPromise(env, from, body)
	case Accepted:
		p.onAccepted(env, from, body)
	case Status:
		p.onStatus(env, from, body)
	default:
		panic(kit.Unknown(body))
	}
}

func (p *Process) learn(m Chosen) {
	if p.Bug == "learns-own-vote" {
		m.V = cmp.Or(p.Accepted.At(m.Slot).V, m.V)
	}
	p.Log = p.Log.With(m.Slot, m.V)
}

// wait postpones this node's candidacy by a random time, which ends duels between proposers.
func (p *Process) wait(env *sim.Env) {
	env.Cancel(p.timer)
	p.timer = env.After(env.Rand().Duration(2*p.Beat, 4*p.Beat), "stand")
}

// known returns the length of the log's prefix without gaps, which can be executed.
func (p *Process) known() (slots int) {
	for p.Log.At(slots) != "" {
		slots++
	}
	return slots
}

func (p *Process) missing(commands []string) []string {
	executed := p.Log[:p.known()]
	return slices.DeleteFunc(slices.Clone(commands), func(c string) bool { return slices.Contains(executed, c) })
}

// Clone returns an independent copy.
func (p *Process) Clone() sim.Process { return new(*p) }

// Badge shows the end of the log.
func (p *Process) Badge() (role, text string) {
	text = strings.Join(p.Log[max(0, p.known()-4):p.known()], " ")
	switch {
	case p.leads:
		return "leader", text
	case p.promises.Has(p.Promised.By):
		return "candidate", p.Promised.String()
	}
	return "follower", text
}
