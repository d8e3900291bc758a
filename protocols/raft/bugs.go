package raft

import (
	"fmt"
	"slices"

	"lightcone/protocols/declare"
)

// Bug is an implementation bug that Config.Bug plants, for tests, labs and hunts. The empty Bug plants nothing.
type Bug string

// The planted bugs. Each comment says what is wrong and which check should catch it.
const (
	// VoteWithoutLogCheck grants a vote even if the candidate's log is out of date, violating §3.6.1. A leader that
	// lacks committed entries can then be elected. Caught by leader completeness.
	VoteWithoutLogCheck Bug = "vote-without-log-check"
	// VoteNotPersisted forgets its vote in a crash and can vote again, violating §3.8. Caught by election safety.
	VoteNotPersisted Bug = "vote-not-persisted"
	// TermNotPersisted forgets its term, and with it its vote, in a crash, violating §3.8. Caught by election safety.
	TermNotPersisted Bug = "term-not-persisted"
	// StaleVotesCounted counts a vote that was granted in an earlier term. Caught by election safety.
	StaleVotesCounted Bug = "stale-votes-counted"
	// QuorumOffByOne accepts one server fewer than a majority as a quorum. Caught by leader completeness or election
	// safety.
	QuorumOffByOne Bug = "quorum-off-by-one"
	// DisjointQuorums accepts an election quorum and a commit quorum that need not intersect. Unless Config.CommitQuorum
	// is set, it commits with the largest such quorum. Caught by leader completeness.
	DisjointQuorums Bug = "disjoint-quorums"
	// AppendWithoutCheck accepts AppendEntries without the consistency check of §3.5. Caught by state machine safety
	// or log matching.
	AppendWithoutCheck Bug = "append-without-check"
	// TruncateAlways truncates the log on every AppendEntries, not only on a conflict (figure 3.1, AppendEntries, step
	// 3), so a delayed message removes acknowledged entries. Caught by leader completeness.
	TruncateAlways Bug = "truncate-always"
	// CommitNotClamped adopts the leader's commit index without capping it at the last new entry (figure 3.1,
	// AppendEntries, step 5), and so applies entries that the leader never had. Caught by state machine safety.
	CommitNotClamped Bug = "commit-not-clamped"
	// CommitOldTerm commits an entry from an earlier term by counting replicas, violating §3.6.2. This is the schedule
	// of figure 3.7 (figure 8 of the paper). It shows only with NoEntryAtTermStart. Caught by leader completeness.
	CommitOldTerm Bug = "commit-old-term"
	// AckBeforeDurable acknowledges entries before they are durable, violating §3.8. Caught by leader completeness.
	AckBeforeDurable Bug = "ack-before-durable"
	// LocalReads serves a Get from the leader's state machine without confirming that it is still the leader, violating
	// §6.4. Caught by linearizability.
	LocalReads Bug = "local-reads"
	// ReadBeforeCommit serves ReadIndex before an entry of the leader's own term has committed, violating step 1 of
	// §6.4. Caught by linearizability.
	ReadBeforeCommit Bug = "read-before-commit"
	// ReadWithoutConfirmation counts any acknowledgment in the current term as confirming a ReadIndex, even for a
	// heartbeat sent before the Get arrived, violating step 3 of §6.4. Caught by linearizability.
	ReadWithoutConfirmation Bug = "read-without-confirmation"
	// LeaseWithoutMargin trusts its lease for the whole election timeout, ignoring clock drift, violating §6.4.1.
	// Caught by the lease invariant or by linearizability, when clocks drift.
	LeaseWithoutMargin Bug = "lease-without-margin"
	// VoteDuringLease votes although it has just heard from a leader, if a late reply has already told it the
	// candidate's term, violating §4.2.3 and §6.4.1. The candidate is elected while the old leader's lease lasts. Caught
	// by the lease invariant or by linearizability.
	VoteDuringLease Bug = "vote-during-lease"
	// ChangeBeforeCommit changes the membership before an entry of the leader's own term has committed. This is the bug
	// found in 2015 in single-server changes as first published. It shows only with NoEntryAtTermStart. Caught by
	// election safety or leader completeness.
	ChangeBeforeCommit Bug = "change-before-commit"
	// ChangeWhileChanging starts a membership change before the previous one has committed, violating §4.1. Caught by
	// election safety or leader completeness.
	ChangeWhileChanging Bug = "change-while-changing"
	// SessionsNotInSnapshot omits the session table from snapshots, violating §6.3, so a retry after a snapshot takes
	// effect again. Caught by linearizability.
	SessionsNotInSnapshot Bug = "sessions-not-in-snapshot"
	// OldSnapshotInstalled installs every snapshot that arrives, even a delayed one that is behind what the server has
	// since acknowledged, violating figure 5.3, step 6. Caught by "no going back" or leader completeness.
	OldSnapshotInstalled Bug = "old-snapshot-installed"
	// VoteKept does not clear its vote when the term increases, violating §3.4, so a server that has voted once never
	// votes for anyone else. Caught by progress.
	VoteKept Bug = "vote-kept"
	// StandsOnce does not start another election after a failed one, violating §3.4. Caught by progress, once every
	// server has lost an election.
	StandsOnce Bug = "stands-once"
	// NeverLooksBack retries the same index when a follower lacks the preceding entry, violating §3.5. Caught by
	// progress, once a majority lags.
	NeverLooksBack Bug = "never-looks-back"

	// PreVoteCounted counts a late pre-vote as a vote, violating §9.6. A server grants pre-votes for the same term to
	// two others, and both become candidates. One wins with the pre-vote and the other with the real vote. Caught by
	// election safety.
	PreVoteCounted Bug = "pre-vote-counted"
	// IndexLeasedEarly gives a follower a read index under the lease before an entry of the current term has committed
	// (TiKV, pull request 6340). A leader acknowledges a write and fails. A follower then asks the new leader, and
	// neither knows yet that the write is committed. Caught by linearizability.
	IndexLeasedEarly Bug = "index-leased-early"
	// LeaseAfterTransfer trusts the lease again after an aborted transfer, violating §3.10 and §6.4.1. The TimeoutNow
	// arrives late, and the target is elected and commits a write, while the old leader hears nothing and serves a Get.
	// Caught by the lease invariant or by linearizability.
	LeaseAfterTransfer Bug = "lease-after-transfer"
	// ConfigurationKept keeps using a configuration whose entry was truncated from the log, violating §4.1. An
	// isolated leader starts a change, its successor overwrites the entry and makes a different change, and their
	// majorities need not overlap. Caught by "configurations intersect" or leader completeness.
	ConfigurationKept Bug = "configuration-kept"
	// JointCommitByNew commits in a joint configuration with a majority of the new voters alone, violating §4.3. The
	// leader and the new voters commit while most old voters are partitioned away, and the old voters elect a leader
	// that lacks the entries. Caught by leader completeness.
	JointCommitByNew Bug = "joint-commit-by-new"
	// StaleSuffixKept keeps the log after an installed snapshot without comparing terms, violating figure 5.3, steps 6
	// and 7. A deposed leader with a long uncommitted tail receives a snapshot that ends within the tail. The rest of
	// the tail then follows different entries than when it was created. Caught by log matching, or by "configurations
	// intersect" because a configuration in the tail also stays in effect.
	StaleSuffixKept Bug = "stale-suffix-kept"

	// The remaining bugs have no effect unless a server crashes within a window of about one disk write.

	// VoteBeforeDurable sends a vote before the vote is durable, violating §3.8. A voter that crashes during the write
	// can vote again in the same term. Caught by election safety.
	VoteBeforeDurable Bug = "vote-before-durable"
	// LeaderSkipsSync treats the leader's own entries as durable as soon as it starts to write them, violating
	// §10.2.1. If followers are faster than the leader's disk, a crash of the leader leaves a committed entry on a
	// minority. Caught by leader completeness.
	LeaderSkipsSync Bug = "leader-skips-sync"
	// OwnVoteWrittenLate persists a candidate's new term at once, but its vote for itself only after the election,
	// violating §3.8. A server that crashes as a candidate or a new leader can vote for a rival in the same term.
	// Caught by election safety.
	OwnVoteWrittenLate Bug = "own-vote-written-late"
	// SuffixCutLate overwrites conflicting entries in one write and deletes the rest of the old log in a second,
	// violating figure 3.1, AppendEntries, step 3. A crash between the two leaves old entries after the new ones.
	// Caught by log matching.
	SuffixCutLate Bug = "suffix-cut-late"
	// SnapshotDataWrittenLate persists the index of a received snapshot before its data. After a crash between the two
	// writes, the server has its old state under the new index and never applies the entries in between. Caught by
	// linearizability.
	SnapshotDataWrittenLate Bug = "snapshot-data-written-late"
	// TailCopiedLate switches to a compacted log before it has copied the entries that follow the snapshot, violating
	// §5.1. A crash between the two writes loses entries that the server has acknowledged. Caught by leader
	// completeness.
	TailCopiedLate Bug = "tail-copied-late"
)

// Bugs returns all bugs.
func Bugs() []Bug {
	return []Bug{VoteWithoutLogCheck, VoteNotPersisted, TermNotPersisted, StaleVotesCounted, QuorumOffByOne, DisjointQuorums,
		AppendWithoutCheck, TruncateAlways, CommitNotClamped, CommitOldTerm, AckBeforeDurable,
		LocalReads, ReadBeforeCommit, ReadWithoutConfirmation, LeaseWithoutMargin, VoteDuringLease,
		ChangeBeforeCommit, ChangeWhileChanging, SessionsNotInSnapshot, OldSnapshotInstalled,
		VoteKept, StandsOnce, NeverLooksBack,
		PreVoteCounted, IndexLeasedEarly, LeaseAfterTransfer, ConfigurationKept, JointCommitByNew, StaleSuffixKept,
		VoteBeforeDurable, LeaderSkipsSync, OwnVoteWrittenLate, SuffixCutLate, SnapshotDataWrittenLate, TailCopiedLate}
}

// readModes returns the only modes in which b can act, or nil if it does not depend on the mode.
func (b Bug) readModes() []ReadMode {
	switch b {
	case LeaseWithoutMargin, VoteDuringLease, IndexLeasedEarly, LeaseAfterTransfer:
		return []ReadMode{ReadLease}
	case ReadBeforeCommit, ReadWithoutConfirmation:
		return []ReadMode{ReadIndex, ReadLease}
	}
	return nil
}

// needsSnapshots reports whether b can act only after a snapshot.
func (b Bug) needsSnapshots() bool {
	return slices.Contains([]Bug{SessionsNotInSnapshot, OldSnapshotInstalled, StaleSuffixKept, SnapshotDataWrittenLate, TailCopiedLate}, b)
}

// validate checks that b is empty or a known bug.
func (b Bug) validate() error {
	if b == "" || slices.Contains(Bugs(), b) {
		return nil
	}
	return fmt.Errorf("raft: Config.Bug is %q, want none or one of %v", string(b), Bugs())
}

// bugs lists, for each planted bug, the properties that should catch it. For some it also gives the settings that expose
// the bug in raft-hunt, the scenario that searches for failures under random faults.
func bugs() []declare.Bug {
	// A lost committed entry shows up first as a quorum that does not hold it or, once a leader is elected without it,
	// as a violation of leader completeness.
	const lost = "leader completeness, every quorum holds the committed prefix"
	const twoVotes = "election safety, one vote per term"
	const staleLease = exclusiveLease + ", linearizable"
	fastCrashes := []string{"faults[0].up=exponential(mean=200ms)", "faults[0].down=exponential(mean=5ms)", "params.election-max=153ms"}
	frequentCrashes := []string{"faults[0].up=exponential(mean=1s)", "faults[0].down=exponential(mean=100ms)"}
	calm := []string{"nodes=3", "duration=45s", "budget={f: 2, healed: 15s}"} // long enough after the last fault to detect a stall
	// bug declares a bug that raft-hunt finds with the given settings. scripted declares one that has no such scenario.
	bug := func(b Bug, about, property string, set ...string) declare.Bug {
		return declare.Bug{Name: string(b), About: about, Property: property, Scenario: "raft-hunt", Set: set}
	}
	scripted := func(b Bug, about, property string) declare.Bug {
		return declare.Bug{Name: string(b), About: about, Property: property}
	}
	return []declare.Bug{
		bug(VoteWithoutLogCheck, "A vote is granted even if the candidate's log is out of date (section 3.6.1)", lost),
		bug(AppendWithoutCheck, "AppendEntries are accepted without the consistency check (section 3.5)", "state machine safety, log matching, "+lost),
		bug(TruncateAlways, "Every AppendEntries truncates the log, even a delayed one (figure 3.1)", lost),
		bug(QuorumOffByOne, "One server fewer than a majority counts as a quorum (section 3.4)", lost+", election safety"),
		bug(DisjointQuorums, "The election quorum and the commit quorum need not intersect (Flexible Paxos, Howard et al. 2016)", lost),
		bug(LocalReads, "A leader serves gets from its state machine without confirming that it is still the leader (section 6.4)", "linearizable"),
		bug(TermNotPersisted, "The term and the vote are lost in a crash (section 3.8)", twoVotes, append([]string{"nodes=3"}, frequentCrashes...)...),
		{Name: string(AckBeforeDurable), Property: lost, Scenario: "raft-hunt", NeedsSlowDisk: true,
			About: "Entries are acknowledged before they are durable (section 3.8)"},
		bug(VoteNotPersisted, "The vote is lost in a crash (section 3.8)", twoVotes, fastCrashes...),
		bug(StaleVotesCounted, "A vote from an earlier term is counted in the current one (section 3.4)", "election safety, "+lost,
			"nodes=3", "params.election-min=20ms", "params.election-max=25ms", "params.heartbeat=7ms", "network.reorder.share=0.5"),
		bug(CommitNotClamped, "A follower's commit index is not capped at the last new entry (figure 3.1)", "state machine safety, "+lost, "params.max-batch=1"),
		bug(OldSnapshotInstalled, "A delayed snapshot is installed even if it is behind the server's state (figure 5.3)", "no going back, "+lost, "params.snapshot-every=20"),
		bug(SessionsNotInSnapshot, "Snapshots omit the session table (section 6.3)", "linearizable",
			append([]string{"nodes=3", "params.snapshot-every=3", "clients.timeout=30ms", "network.reorder.share=0.3"}, frequentCrashes...)...),
		bug(ReadBeforeCommit, "A read index is issued before an entry of the current term is committed (section 6.4)", "linearizable",
			append([]string{"params.reads=read-index", "params.no-entry-at-term-start=true", "clients.timeout=30ms"}, frequentCrashes...)...),
		bug(VoteDuringLease, "A server that has learned a term from a late reply votes while a lease relies on it (section 6.4.1)", staleLease,
			"nodes=3", "params.reads=lease", "params.check-quorum=true", "params.drift-bound=100",
			"params.heartbeat=140ms", "params.election-max=180ms", "network.reorder.share=0.5", "network.duplicate=0.5",
			"clients.count=1", "clients.workload.mix={get: 50, put: 1}"),
		bug(VoteKept, "The vote is not cleared when the term increases, so a server never votes for anyone else (section 3.4)", "progress", calm...),
		bug(StandsOnce, "A candidate that loses an election never starts another (section 3.4)", "progress", calm...),
		bug(NeverLooksBack, "A leader retries the same index when a follower lacks the preceding entry (section 3.5)", "progress", calm...),
		scripted(CommitOldTerm, "An entry of an earlier term is committed by counting replicas (section 3.6.2)", lost),
		scripted(ReadWithoutConfirmation, "A heartbeat sent before a read arrived counts as confirming leadership for that read (section 6.4)", "linearizable"),
		scripted(LeaseWithoutMargin, "A lease lasts a whole election timeout, ignoring clock drift (section 6.4.1)", staleLease),
		scripted(ChangeBeforeCommit, "The membership changes before an entry of the leader's own term is committed (Ongaro, raft-dev, July 2015)", "configurations intersect, election safety, "+lost),
		scripted(ChangeWhileChanging, "A membership change starts before the previous one is committed (section 4.1)", "configurations intersect, election safety, "+lost),

		// No scenario is tuned to these bugs, and no property was written for them.
		{Name: string(PreVoteCounted), Property: twoVotes + ", " + lost,
			About: "A pre-vote that arrives after the election has started counts as a vote (section 9.6)"},
		{Name: string(IndexLeasedEarly), Property: "linearizable",
			About: "A leader with a lease gives a follower a read index before an entry of the current term is committed (TiKV, pull request 6340)"},
		{Name: string(LeaseAfterTransfer), Property: staleLease,
			About: "A leader that aborts a transfer relies on its lease again, though its TimeoutNow may still arrive (sections 3.10 and 6.4.1)"},
		{Name: string(ConfigurationKept), Property: "configurations intersect, election safety, " + lost + ", progress",
			About: "A configuration stays in effect after its entry is truncated from the log (section 4.1)"},
		{Name: string(JointCommitByNew), Property: "configurations intersect, election safety, " + lost,
			About: "In a joint configuration, a majority of the new voters commits without a majority of the old voters (section 4.3)"},
		{Name: string(StaleSuffixKept), Property: "log matching, state machine safety, configurations intersect, election safety, " + lost,
			About: "The log after an installed snapshot is kept even if its term at the snapshot's index differs (figure 5.3)"},

		// These bugs need a crash within a narrow window. No scenario is tuned to them either.
		{Name: string(VoteBeforeDurable), Property: twoVotes + ", " + lost, NeedsSlowDisk: true,
			About: "A vote is sent before it is durable (section 3.8)"},
		{Name: string(LeaderSkipsSync), Property: lost + ", state machine safety, linearizable", NeedsSlowDisk: true,
			About: "A leader counts its own copy of an entry before the write is durable (section 10.2.1)"},
		{Name: string(OwnVoteWrittenLate), Property: twoVotes,
			About: "A candidate persists its vote for itself only after the election (section 3.8)"},
		{Name: string(SuffixCutLate), Property: "log matching, state machine safety, " + lost, NeedsSlowDisk: true,
			About: "Conflicting entries are overwritten in one disk write, and the rest of the old log is deleted in a separate write (figure 3.1)"},
		{Name: string(SnapshotDataWrittenLate), Property: "linearizable", NeedsSlowDisk: true,
			About: "The index of a received snapshot is persisted before its data (figure 5.3)"},
		{Name: string(TailCopiedLate), Property: lost + ", log matching, state machine safety", NeedsSlowDisk: true,
			About: "A compacted log replaces the old log before the entries after the snapshot are copied to it (section 5.1)"},
	}
}
