package declare

import (
	"cmp"

	"lightcone/internal/setup/voting"
	"lightcone/sim"
)

// QuorumSizes says how many voters it takes to elect a leader, and to commit an entry. The leader counts itself in both.
// A size of 0 means a majority, so the zero value describes the usual protocol.
//
// The two sizes may differ (H. Howard, D. Malkhi and A. Spiegelman, Flexible Paxos, OPODIS 2016).
type QuorumSizes struct {
	Election int
	Commit   int
}

// Of returns the sizes among some number of voters, with a majority in place of each 0.
func (q QuorumSizes) Of(voters int) QuorumSizes {
	majority := voting.Majority(voters)
	return QuorumSizes{Election: cmp.Or(q.Election, majority), Commit: cmp.Or(q.Commit, majority)}
}

// ForProgress returns how many connected voters can make progress, whichever they are. They may not include the leader,
// so they must be able to elect one, and then to commit.
func (q QuorumSizes) ForProgress(voters int) int {
	q = q.Of(voters)
	return max(q.Election, q.Commit)
}

// LeaderOutlastsElections reports whether a leader keeps committing with too few voters to elect another. A count of
// the voters that are up then does not tell whether the service works.
func (q QuorumSizes) LeaderOutlastsElections(voters int) bool {
	q = q.Of(voters)
	return q.Commit < q.Election
}

// Intersect reports whether every election quorum shares a voter with every commit quorum. Otherwise a new leader may
// lack a committed entry.
func (q QuorumSizes) Intersect(voters int) bool {
	q = q.Of(voters)
	return q.Election+q.Commit > voters
}

// AreMajorities reports whether both quorums are the smallest majority.
func (q QuorumSizes) AreMajorities(voters int) bool { return q.Of(voters) == QuorumSizes{}.Of(voters) }

// InitialVoters returns how many of an instance's nodes vote at the start.
func (in *Instance) InitialVoters(nodes int) int { return nodes - len(in.Learners) - len(in.Helpers) }

// FixedQuorum returns how many voters can make progress if QuorumSizes sets a size. It returns 0 if the quorums are
// majorities, which follow the membership.
func (in *Instance) FixedQuorum(nodes int) int {
	if in.QuorumSizes == (QuorumSizes{}) {
		return 0
	}
	return in.QuorumSizes.ForProgress(in.InitialVoters(nodes))
}

// CountsVoters reports whether the number of voters that are up decides if the service works, wherever its leader is.
func (in *Instance) CountsVoters(nodes int) bool {
	return in.Majority > 0 && !in.QuorumSizes.LeaderOutlastsElections(in.InitialVoters(nodes))
}

// QuorumSystem describes the read and write quorums of a store in which every server has a copy of every key.
type QuorumSystem struct {
	// FatalLoss is a smallest set of servers without which the others lack a read quorum or a write quorum. The
	// system survives any loss of fewer servers, so its resilience is len(FatalLoss)-1.
	FatalLoss []sim.NodeID

	// ReadLoad is the share of the read quorums that include the busiest server, if the quorums are chosen so that this
	// share is least (M. Naor and A. Wool, The Load, Capacity, and Availability of Quorum Systems, SIAM J. Comput. 27(2),
	// 1998). WriteLoad is the same for write quorums. A load is 0 if the system has too many quorums to compute it.
	ReadLoad  float64
	WriteLoad float64
}
