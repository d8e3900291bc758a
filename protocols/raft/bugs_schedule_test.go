package raft_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
)

// This file has schedules that random runs do not reach, each aimed at one bug. A property is violated with the bug,
// and none is without it.

// schedule plays the same steps with and without a bug.
func schedule(t *testing.T, cfg raft.Config, bug raft.Bug, violated []string, script func(*stage)) {
	t.Helper()
	t.Run("sound", func(t *testing.T) {
		s := play(t, cfg)
		script(s)
		require.Empty(t, s.violated())
	})
	t.Run(string(bug), func(t *testing.T) {
		cfg.Bug = bug
		s := play(t, cfg)
		script(s)
		require.Contains(t, violated, s.violated())
	})
}

// Figure 3.7 of the dissertation, figure 8 of the paper: an entry from an earlier term can be overwritten even if it is
// on a majority, so it must not be committed by counting replicas (§3.6.2). S1 to S5 are n0 to n4.
func TestFigure8(t *testing.T) {
	cfg := raft.Config{Servers: 5, NoEntryAtTermStart: true}
	schedule(t, cfg, raft.CommitOldTerm, []string{"leader completeness"}, func(s *stage) {
		s.elect(0, 1, 2)
		s.put(0, "1") // all servers get this entry, so the logs differ from index 2 on
		s.together()
		s.run(2 * time.Second)

		s.together(0, 1) // (a) S1 leads, and partially replicates the entry at index 2
		s.put(0, "2")
		s.run(hop)

		s.crash(0) // (b) S1 crashes; S5 is elected by S3, S4 and itself, and accepts another entry at index 2
		s.elect(4, 2, 3)
		s.put(4, "3")

		s.crash(4) // (c) S5 crashes; S1 restarts, leads, and goes on replicating: its entry is now on a majority
		s.recover(0)
		s.elect(0, 1, 2) // it still has to learn of S5's term
		s.run(4 * hop)
		require.Equal(s.t, raft.Index(2), s.server(2).Last(), "S3 has the entry at index 2")

		s.crash(0) // (d) S1 crashes; S5 is elected by S2, S3 and S4, and overwrites the entry
		s.recover(4)
		s.elect(4, 1, 2, 3)
		s.put(4, "5")
		s.run(2 * time.Second)
	})
}

// Figure 3.7 (e): if S1 replicates an entry of its own term to a majority, the earlier one is committed with it, and S5
// cannot win.
func TestFigure8WithAnEntryOfTheTerm(t *testing.T) {
	s := play(t, raft.Config{Servers: 5, NoEntryAtTermStart: true})
	s.elect(0, 1, 2)
	s.put(0, "1")
	s.together()
	s.run(2 * time.Second)
	s.together(0, 1)
	s.put(0, "2")
	s.run(hop)
	s.crash(0)
	s.elect(4, 2, 3)
	s.put(4, "3")
	s.crash(4)
	s.recover(0)
	s.elect(0, 1, 2)
	id := s.put(0, "4")
	s.run(6 * hop)
	r, ok := s.answer(id)
	require.True(t, ok && r.Status == kv.OK, "the entry of the own term commits")
	require.Equal(t, raft.Index(3), s.server(0).Committed())
	s.crash(0)
	s.recover(4)
	s.together(1, 2, 3, 4)
	for range 3 {
		s.stand(4)
		s.run(2 * hop)
	}
	require.False(t, s.server(4).Leader())
	require.Empty(t, s.violated())
}

// A server votes, crashes, and gets another vote request in the same term (§3.8). It must remember both its vote and
// the term.
func TestVoteAcrossRestart(t *testing.T) {
	script := func(s *stage) {
		s.elect(0, 1)
		s.crash(1)
		s.recover(1)
		s.together(1, 2)
		s.stand(2)
		s.run(2 * hop)
	}
	violated := []string{"one vote per term", "election safety"}
	schedule(t, raft.Config{Servers: 3}, raft.VoteNotPersisted, violated, script)
	schedule(t, raft.Config{Servers: 3}, raft.TermNotPersisted, append(violated, "no going back"), script)
}

// A vote from term 1 arrives during term 2, in which the voter votes for a different candidate (§3.4).
func TestLateVote(t *testing.T) {
	schedule(t, raft.Config{Servers: 3}, raft.StaleVotesCounted, []string{"election safety"}, func(s *stage) {
		s.together(0, 1)
		s.stand(0)
		s.run(hop) // n1 has voted for n0 in term 1; its answer is lost
		s.together(0)
		s.run(hop)
		s.stand(0) // and n0 campaigns again, in term 2
		s.elect(2, 1)
		require.Equal(s.t, s.server(0).Term(), s.server(2).Term())
		require.Equal(s.t, raft.Candidate, s.server(0).Role())
		s.together()
		s.say(1, 0, raft.RequestVoteReply{Term: 1, Granted: true})
	})
}

// A follower has entries that the leader never had, and receives a commit index beyond the point where the logs agree
// (figure 3.1, AppendEntries, step 5).
func TestCommitBeyondTheLastNewEntry(t *testing.T) {
	cfg := raft.Config{Servers: 3, MaxBatch: 1, NoEntryAtTermStart: true}
	schedule(t, cfg, raft.CommitNotClamped, []string{"state machine safety", "leader completeness", "every quorum holds the committed prefix"}, func(s *stage) {
		s.elect(0, 1, 2)
		s.together(0)
		for range 3 {
			s.put(0, "never known to others") // at 1, 2, 3
		}
		s.elect(1, 2)
		for range 3 {
			s.put(1, "committed") // at 1, 2, 3
		}
		s.run(2 * time.Second)
		require.Equal(s.t, raft.Index(3), s.server(1).Committed())
		s.together()
		s.run(2 * time.Second)
	})
}
