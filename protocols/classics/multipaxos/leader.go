package multipaxos

import (
	"cmp"
	"slices"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/classics/synod"
	"lightcone/sim"
)

// proposer is a proposer's state in a ballot of its own.
type proposer struct {
	promises  kit.Voters
	leads     bool
	proposals synod.Slots[synod.Proposal] // in phase 1, the highest proposals reported
	accepts   synod.Slots[kit.Voters]
	forwarded synod.Slots[[]string] // by node: its commands that wait for a slot within alpha
	lastBeat  progress              // at the latest heartbeat, or at the end of phase 1
}

func (p *Process) onPromise(env *sim.Env, from sim.NodeID, m Promise) {
	p.promises = p.promises.With(from)
	if p.leads || !p.promises.Has(env.ID()) {
		return // without the node's own promise, the ballot is from an earlier incarnation
	}
	for slot, last := range m {
		if p.proposals.At(slot).N.Less(last.N) && (from == env.ID() || p.Bug != "own-ledger-only") {
			p.proposals = p.proposals.With(slot, last)
		}
	}
	p.leads = p.promises.Len() >= p.Phase1.Of(env.Nodes())
	if p.leads {
		env.Cancel(p.timer)
		p.lead(env)
	}
}

// lead runs phase 2 for all slots not known to be chosen.
func (p *Process) lead(env *sim.Env) {
	p.timer = env.After(p.Beat, "heartbeat")
	for slot := range p.proposals {
		if accept, ok := p.open(slot); ok {
			kit.TellAll(env, p, Message{p.Promised, accept})
		}
	}
	p.proposeWaiting(env)
	p.lastBeat = p.progress()
}

// open returns the Accept for a slot, and reports whether the slot still needs votes.
func (p *Process) open(slot int) (Accept, bool) {
	v := p.proposals.At(slot).V
	return Accept{slot, cmp.Or(v, NoOp)}, p.Log.At(slot) == "" && (v != "" || p.Bug != "gaps-stay")
}

func (p *Process) beat(env *sim.Env) {
	env.Broadcast(Message{p.Promised, Heartbeat{due: p.lastBeat}})
	p.timer = env.After(p.Beat, "heartbeat")
	p.proposeWaiting(env)
	p.lastBeat = p.progress()
}

func (p *Process) progress() progress {
	return progress{proposed: len(p.proposals), chosen: p.known()}
}

// proposeWaiting proposes the leader's own commands, and then those of the other nodes.
func (p *Process) proposeWaiting(env *sim.Env) {
	p.propose(env, p.own)
	for node, commands := range p.forwarded {
		if rest := p.propose(env, commands); len(rest) < len(commands) {
			p.forwarded = p.forwarded.With(node, rest)
		}
	}
}

// propose assigns the next slots to new commands, and returns the commands for which alpha leaves no room.
func (p *Process) propose(env *sim.Env, commands []string) (rest []string) {
	for i, c := range commands {
		slot := len(p.proposals)
		if slot >= p.known()+p.Alpha {
			return commands[i:]
		}
		if !slices.ContainsFunc(p.proposals, func(q synod.Proposal) bool { return q.V == c }) {
			p.proposals = p.proposals.With(slot, synod.Proposal{N: p.Promised, V: c})
			kit.TellAll(env, p, Message{p.Promised, Accept{slot, c}})
		}
	}
	return nil
}

func (p *Process) onAccepted(env *sim.Env, from sim.NodeID, m Accepted) {
	voters := p.accepts.At(m.Slot).With(from)
	p.accepts = p.accepts.With(m.Slot, voters)
	if p.leads && voters.Len() >= p.Phase2.Of(env.Nodes()) && p.Log.At(m.Slot) == "" {
		kit.TellAll(env, p, Message{p.Promised, Chosen(m)})
		p.proposeWaiting(env)
	}
}

// onStatus resends what the follower should have had by the heartbeat that it answers. Anything later may still be in
// flight, however long the round trip is.
func (p *Process) onStatus(env *sim.Env, from sim.NodeID, m Status) {
	for slot := m.Known; slot < m.due.chosen && p.Log.At(slot) != ""; slot++ {
		env.Send(from, Message{p.Promised, Chosen{slot, p.Log[slot]}})
	}
	if !p.leads {
		return
	}
	for slot := m.due.chosen; slot < m.due.proposed; slot++ {
		if accept, ok := p.open(slot); ok && !p.accepts.At(slot).Has(from) {
			// The leader has counted its own vote, which must be durable before any other arrives. The first Accept may
			// still be waiting for that write (TestResentAcceptWaitsForTheLeadersVote).
			env.Barrier()
			env.Send(from, Message{p.Promised, accept})
		}
	}
	rest := p.propose(env, m.Pending)
	p.forwarded = p.forwarded.With(int(from), rest)
}
