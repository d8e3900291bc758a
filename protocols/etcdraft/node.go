package etcdraft

import (
	"fmt"

	etcd "go.etcd.io/raft/v3"

	"lightcone/internal/text/prose"
	"lightcone/protocols/consensus"
	"lightcone/sim"
)

var _ consensus.Node = (*Process)(nil)

// shown is the mutable state that the invariant checks see. Its cuts field detects overwritten entries when the last
// index stays the same.
type shown struct {
	term, vote, commit, applied uint64
	durable                     hard
	state                       etcd.StateType
	base, last, stable          uint64
	cuts                        uint64
	version                     uint64
}

// show refreshes the state that the invariant checks see, and increments its version if anything changed.
func (p *Process) show() {
	now := shown{
		term: p.term, vote: p.vote, commit: p.commit, applied: p.applied, durable: p.disk.hard, state: p.state.RaftState,
		base: p.log.base, last: p.log.last(), stable: p.disk.stable(p.log.last()), cuts: p.log.cuts, version: p.shown.version,
	}
	if now != p.shown {
		now.version++
		p.shown = now
	}
}

// Version changes whenever the result of another consensus.Node method changes.
func (p *Process) Version() uint64 { return p.shown.version }

// Term returns raft's term.
func (p *Process) Term() consensus.Term { return consensus.Term(p.term) }

// Leader reports whether this server is the leader.
func (p *Process) Leader() bool { return p.leads() }

// Vote returns this server's vote once it is durable, which is when raft tells the candidate.
func (p *Process) Vote() (sim.NodeID, bool) {
	if p.vote == etcd.None || p.disk.hard.Term != p.term || p.disk.hard.Vote != p.vote {
		return sim.Nobody, false
	}
	return node(p.vote), true
}

// First returns the first index that has not been compacted.
func (p *Process) First() consensus.Index { return consensus.Index(p.log.base + 1) }

// Last returns the last index of the log.
func (p *Process) Last() consensus.Index { return consensus.Index(p.shown.last) }

// Stable returns the last durable index.
func (p *Process) Stable() consensus.Index { return consensus.Index(p.shown.stable) }

// Entry returns the entry at an index.
func (p *Process) Entry(i consensus.Index) consensus.Entry {
	return p.log.shown[uint64(i)-p.log.base-1]
}

// Committed returns raft's commit index.
func (p *Process) Committed() consensus.Index { return consensus.Index(p.commit) }

// Applied returns the last index applied to the store.
func (p *Process) Applied() consensus.Index { return consensus.Index(p.applied) }

// Configuration returns the voters and the learners; membership never changes.
func (p *Process) Configuration() consensus.Configuration {
	return p.members
}

// Badge shows the role in raft, and the term.
func (p *Process) Badge() (role, text string) {
	return roleTexts[p.state.RaftState], termText(p.term)
}

// A badge is read after every step, so its texts are made in advance.
var (
	roleTexts = [...]string{
		etcd.StateFollower:     "follower",
		etcd.StateCandidate:    "candidate",
		etcd.StateLeader:       "leader",
		etcd.StatePreCandidate: "precandidate",
	}
	termText = prose.Tabulated(func(term uint64) string { return fmt.Sprintf("term %d", term) })
)
