package etcdraft

import (
	"slices"

	etcd "go.etcd.io/raft/v3"

	"lightcone/sim"
)

// Transfer is the operation that asks the leader to hand over to another voter (see sim.Ask).
const Transfer = "transfer"

// transferRequest asks the leader to hand over. If To is sim.Nobody, the leader chooses.
type transferRequest struct{ To sim.NodeID }

func (m transferRequest) String() string {
	if m.To == sim.Nobody {
		return "transfer leadership"
	}
	return "transfer leadership to " + m.To.String()
}

// handover is the driver's state for leadership transfers.
type handover struct {
	askedIn uint64 // the last term in which this server started a transfer
	toldIn  uint64 // the last term in which this server sent MsgTimeoutNow
	reads   []unconfirmedRead
}

// unconfirmedRead is a follower's MsgReadIndex that waits until the leader has applied an entry of the same term.
type unconfirmedRead struct {
	from    sim.NodeID
	message Message
	term    uint64
	index   uint64
}

// Request implements sim.Operable. The first node in with is the successor. The default is the voter with the longest
// matching log.
func (p *Process) Request(operation string, with []sim.NodeID) sim.Message {
	switch {
	case operation != Transfer:
		return nil
	case len(with) == 0:
		return transferRequest{To: sim.Nobody}
	}
	return transferRequest{To: with[0]}
}

// onTransferRequest starts a transfer. A follower ignores the request, as in package raft.
func (p *Process) onTransferRequest(m transferRequest) {
	if !p.leads() {
		return
	}
	if m.To == sim.Nobody {
		m.To = p.successor()
	}
	if slices.Contains(p.members.Voters, m.To) {
		p.handover.askedIn = p.term
		p.raft.TransferLeader(number(m.To))
	}
}

// successor returns the voter with the longest matching log, or sim.Nobody if there is no other voter.
func (p *Process) successor() sim.NodeID {
	best := sim.Nobody
	var longest uint64
	for _, id := range p.members.Voters {
		if _, match, ok := p.FollowerIndexes(id); ok && (best == sim.Nobody || match > longest) {
			best = id
			longest = match
		}
	}
	return best
}

// HandsOver reports whether this server is a leader that refuses commands because it is transferring its leadership.
func (p *Process) HandsOver() bool {
	mayHandOver := p.leads() && p.handover.askedIn == p.term // BasicStatus allocates
	return mayHandOver && p.raft.BasicStatus().LeadTransferee != etcd.None
}

// leaseIsVoid reports whether the leader must not rely on its lease. Servers vote for the target of a transfer even while they
// hear from the leader, and the MsgTimeoutNow may arrive at any time. The library would go on serving reads from the lease.
func (p *Process) leaseIsVoid() bool {
	return p.cfg.Reads == ReadLease && p.leads() && p.handover.toldIn == p.term
}

// confirmRead holds a follower's MsgReadIndex until an empty entry has shown that this server still leads.
func (p *Process) confirmRead(env *sim.Env, from sim.NodeID, m Message) {
	if err := p.raft.Propose(nil); err != nil {
		return // the transfer is in progress; the follower refuses the read when the leader changes
	}
	p.run(env) // this appends the entry to p.log
	p.handover.reads = append(p.handover.reads, unconfirmedRead{from: from, message: m, term: p.term, index: p.log.last()})
}

// releaseConfirmedReads passes the reads whose entries are applied to the library, and drops those of an earlier term.
func (p *Process) releaseConfirmedReads() {
	for len(p.handover.reads) > 0 {
		r := p.handover.reads[0]
		isCurrent := p.leads() && r.term == p.term
		if isCurrent && p.applied < r.index {
			return
		}
		p.handover.reads = p.handover.reads[1:]
		if isCurrent {
			p.step(r.message.raft(number(r.from), number(p.id), p.log.members))
		}
	}
}
