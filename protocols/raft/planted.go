package raft

import "lightcone/protocols/declare"

// bugs lists, for each planted bug, the properties that should catch it and the settings that expose it in the scenario
// raft-hunt.
func bugs() []declare.Bug {
	// A lost committed entry shows up first as a quorum that does not hold it or, once a leader is elected without it,
	// as a violation of leader completeness.
	const lost = "leader completeness, every quorum holds the committed prefix"
	const twoVotes = "election safety, one vote per term"
	fastCrashes := []string{"faults[0].up=exponential(mean=200ms)", "faults[0].down=exponential(mean=5ms)", "params.election-max=153ms"}
	frequentCrashes := []string{"faults[0].up=exponential(mean=1s)", "faults[0].down=exponential(mean=100ms)"}
	calm := []string{"nodes=3", "duration=45s", "budget={f: 2, healed: 15s}"} // long enough after the last fault to detect a stall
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
		bug(VoteKept, "The vote is not cleared when the term increases, so a server never votes for anyone else (section 3.4)", "progress", calm...),
		bug(StandsOnce, "A candidate that loses an election never starts another (section 3.4)", "progress", calm...),
		bug(NeverLooksBack, "A leader retries the same index when a follower lacks the preceding entry (section 3.5)", "progress", calm...),
		scripted(CommitOldTerm, "An entry of an earlier term is committed by counting replicas (section 3.6.2)", lost),
		scripted(ReadWithoutConfirmation, "A heartbeat sent before a read arrived counts as confirming leadership for that read (section 6.4)", "linearizable"),
		scripted(LeaseWithoutMargin, "A lease lasts a whole election timeout, ignoring clock drift (section 6.4.1)", "linearizable"),
		scripted(ChangeBeforeCommit, "The membership changes before an entry of the leader's own term is committed (Ongaro, raft-dev, July 2015)", "configurations intersect, election safety, "+lost),
		scripted(ChangeWhileChanging, "A membership change starts before the previous one is committed (section 4.1)", "configurations intersect, election safety, "+lost),

		// No scenario is tuned to these bugs, and no property was written for them.
		{Name: string(PreVoteCounted), Property: twoVotes + ", " + lost,
			About: "A pre-vote that arrives after the election has started counts as a vote (section 9.6)"},
		{Name: string(IndexLeasedEarly), Property: "linearizable",
			About: "A leader with a lease gives a follower a read index before an entry of the current term is committed (TiKV, pull request 6340)"},
		{Name: string(LeaseAfterTransfer), Property: "linearizable",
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
