package raft

import (
	"lightcone/internal/setup/voting"
	"lightcone/protocols/declare"
)

// quorumSizes returns the two sizes as they are configured.
func (c *Config) quorumSizes() declare.QuorumSizes {
	return declare.QuorumSizes{Election: c.ElectionQuorum, Commit: c.CommitQuorum}
}

// hasFixedQuorums reports whether a quorum has a given size, which would not follow a change of membership.
func (c *Config) hasFixedQuorums() bool { return c.quorumSizes() != declare.QuorumSizes{} }

// validateQuorums calls wrong for each size that the voters cannot form, or with which Raft is unsafe.
func (c Config) validateQuorums(wrong func(format string, args ...any)) {
	if c.Servers < 1 || c.Servers > maxServers {
		return // the voters are unknown
	}
	c = c.withDefaults()
	voters := len(c.Voters)
	if voters == 0 {
		return // validateVoters or CheckLearners reports it
	}
	canForm := func(field string, size int) bool {
		if size < 0 || size > voters {
			wrong("%s is %d, want at most the number of voters, %d, or 0 for a majority", field, size, voters)
			return false
		}
		return true
	}
	canElect := canForm("ElectionQuorum", c.ElectionQuorum)
	canCommit := canForm("CommitQuorum", c.CommitQuorum)
	if !canElect || !canCommit {
		return
	}

	sizes := c.quorumSizes().Of(voters)
	// Paxos needs no such rule, since each ballot belongs to one proposer. In Raft, any server may campaign in any term.
	if majority := voting.Majority(voters); sizes.Election < majority {
		wrong("ElectionQuorum is %d, want at least %d of the %d voters: otherwise a term can have two leaders", sizes.Election, majority, voters)
		return
	}
	// A new leader has every committed entry only if one of its voters was in that entry's commit quorum (the planted bug
	// DisjointQuorums).
	if !sizes.Intersect(voters) && c.Bug != DisjointQuorums {
		wrong("CommitQuorum is %d, want at least %d, or ElectionQuorum of at least %d: unless their sum exceeds the %d voters, a new leader can lack a committed entry",
			sizes.Commit, voters-sizes.Election+1, voters-sizes.Commit+1, voters)
	}
}

// largestDisjointCommitQuorum returns the default CommitQuorum of the planted bug DisjointQuorums: the voters that an
// election quorum leaves out, but at least one.
func (c *Config) largestDisjointCommitQuorum() int {
	voters := len(c.Voters)
	return max(1, voters-c.quorumSizes().Of(voters).Election)
}
