package raft

import (
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Leadership transfer (§3.10).

// TransferRequest asks the leader to hand over to another voter. If To is sim.Nobody, the leader chooses.
type TransferRequest struct {
	ID uint64 // returned in the reply
	To sim.NodeID
}

// TransferReply answers a TransferRequest. Status is kv.OK if the leader told To to start an election and has since
// stepped down, kv.Unavailable if the transfer did not get that far, and kv.NotLeader if the server is not the leader.
// The old leader cannot know who leads next.
type TransferReply struct {
	ID     uint64
	Status kv.Status
	Leader sim.NodeID // with kv.NotLeader, the server to try instead
}

// transferTimeout is the timer that aborts a transfer started in the given term.
type transferTimeout Term

func (transferTimeout) String() string { return "transfer" }

// handover is a leadership transfer in progress, on the leader.
type handover struct {
	to    sim.NodeID // sim.Nobody if there is no transfer
	asker sim.NodeID
	id    uint64
	told  bool // TimeoutNow was sent
	spent bool // a TimeoutNow was sent in this term and may still arrive, so the lease is void
}

// inProgress reports whether there is a transfer.
func (h handover) inProgress() bool { return h.to != sim.Nobody }

// endsLease reports whether a transfer has voided the lease: servers may vote for its target even while they hear from
// the leader.
func (h handover) endsLease() bool { return h.inProgress() || h.spent }

// freezesLog reports whether the leader must append nothing, not even a configuration. The target has been told to
// campaign, and would lose to the servers that got a further entry (§3.10).
func (h handover) freezesLog() bool { return h.told }

// isRequestedBy reports whether m is the request that began the transfer in progress.
func (h handover) isRequestedBy(from sim.NodeID, m TransferRequest) bool {
	hasSameTarget := m.To == h.to || m.To == sim.Nobody
	return h.inProgress() && from == h.asker && m.ID == h.id && hasSameTarget
}

// onTransferRequest starts a leadership transfer (§3.10), unless one is in progress or the target is not another voter.
// While p.handover is set, the leader accepts no commands and does not rely on its lease. It brings the target up to
// date, and gives up after an election timeout.
//
// The target needs an election quorum. If only a smaller commit quorum is up, its campaign deposes the leader and elects nobody.
func (p *Process) onTransferRequest(env *sim.Env, from sim.NodeID, m TransferRequest) {
	if p.role != Leader {
		env.Send(from, TransferReply{ID: m.ID, Status: kv.NotLeader, Leader: p.leader})
		return
	}
	if from != p.id && p.handover.isRequestedBy(from, m) {
		return // the network has duplicated the request, which gets its reply when the transfer ends
	}
	if m.To == sim.Nobody {
		m.To = p.successor()
	}
	isOtherVoter := m.To != p.id && p.members().voters.has(m.To)
	if p.handover.inProgress() || !isOtherVoter {
		env.Send(from, TransferReply{ID: m.ID, Status: kv.Unavailable, Leader: sim.Nobody})
		return
	}
	isLeaseVoid := p.handover.spent // the TimeoutNow of an earlier transfer in this term may still arrive
	p.handover = handover{to: m.To, asker: from, id: m.ID, spent: isLeaseVoid}
	env.After(p.cfg.ElectionMin, transferTimeout(p.term))
	p.replicate(env, m.To)
	p.maybeSendTimeoutNow(env, m.To)
}

// successor returns the other voter with the longest matching log, or sim.Nobody if there is none.
func (p *Process) successor() sim.NodeID {
	best := sim.Nobody
	for s := p.members().voters & p.peers; s != 0; s = s.rest() {
		if id := s.first(); best == sim.Nobody || p.progress[id].match > p.progress[best].match {
			best = id
		}
	}
	return best
}

// maybeSendTimeoutNow tells the server from to start an election, if it is the target of a transfer and has the
// leader's whole log. With a shorter log, the target could lose the election (§3.10; TestTransfer). The message is sent
// once per transfer.
func (p *Process) maybeSendTimeoutNow(env *sim.Env, from sim.NodeID) {
	h := &p.handover
	isTarget := h.to == from
	alreadySent := h.told
	if !isTarget || alreadySent || p.progress[from].match < p.log.last() {
		return
	}
	h.told = true
	h.spent = true // voids the lease for the rest of the term, since the message may arrive at any time
	p.send(env, from, TimeoutNow{p.term})
}

// onTransferTimeout aborts a transfer that has not succeeded within an election timeout. The server remains leader.
func (p *Process) onTransferTimeout(env *sim.Env, term Term) {
	if p.role != Leader || p.term != term || !p.handover.inProgress() {
		return
	}
	env.Send(p.handover.asker, TransferReply{ID: p.handover.id, Status: kv.Unavailable, Leader: sim.Nobody})
	// spent, which says that a TimeoutNow was sent, stays set. That message may still arrive and elect the target, so
	// the lease is void for the rest of the term (the planted bug LeaseAfterTransfer).
	p.handover = handover{to: sim.Nobody, spent: p.handover.spent}
	if p.cfg.Bug == LeaseAfterTransfer {
		p.handover.spent = false
	}
	// A membership change may have waited for the transfer to end.
	p.resumeCatchUp(env)
	p.maybeFinishChange(env)
}

// onTimeoutNow starts an election immediately, skipping Pre-Vote because the leader requested it.
func (p *Process) onTimeoutNow(env *sim.Env, m TimeoutNow) {
	if m.Term == p.term && p.role != Leader && p.MayCampaign() {
		p.campaign(env, forTransfer)
	}
}

// abandonTransfer is called when the leader steps down. It tells the requester whether the target was told to start an
// election.
func (p *Process) abandonTransfer(env *sim.Env) {
	h := p.handover
	if !h.inProgress() {
		return
	}
	status := kv.Unavailable
	if h.told { // TimeoutNow was sent, which is all that the old leader can know of a success
		status = kv.OK
	}
	env.Send(h.asker, TransferReply{ID: h.id, Status: status, Leader: sim.Nobody})
}

// HandsOver reports whether this server is a leader that refuses commands because it is transferring its leadership.
func (p *Process) HandsOver() bool { return p.role == Leader && p.handover.inProgress() }
