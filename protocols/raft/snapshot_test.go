package raft_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/check"
)

// A client's Append is executed, a snapshot is taken, and all servers restart from it. The client never got its
// response, so it retries. Only the session table in the snapshot can detect the duplicate (§6.3).
func TestSessionsSurviveInTheSnapshot(t *testing.T) {
	executed := func(bug raft.Bug) string {
		s := play(t, raft.Config{Servers: 3, SnapshotEvery: 3, Bug: bug})
		request := kv.Request{ID: 9, Token: kv.Token{Session: 1, Serial: 1}, Op: kv.Op{Kind: check.Append, Key: "x", Value: "a"}}
		s.elect(0, 1, 2)
		s.say(3, 0, kv.Request{ID: 1, Register: true})
		s.run(4 * hop)
		s.say(3, 0, request)
		s.together()
		s.run(2 * time.Second)
		require.Greater(t, s.server(1).First(), raft.Index(1), "a snapshot stands for the first entries")
		s.crash(0, 1, 2)
		s.recover(0, 1, 2)
		s.elect(0, 1, 2)
		s.say(3, 0, request)
		s.run(4 * hop)
		require.Empty(t, s.violated())
		return s.server(0).Store().Get("x").Value
	}
	require.Equal(t, "a", executed(""))
	require.Equal(t, "aa", executed(raft.SessionsNotInSnapshot))
}

func TestSnapshotsBySize(t *testing.T) {
	const puts = 40
	snapshots := func(limit, valueSize int, kind check.Kind) (taken int) {
		s := play(t, raft.Config{Servers: 3, SnapshotBytes: limit})
		s.w.Observe(sim.ObserverFunc(func(e *sim.Event) {
			if _, ok := e.Value.(raft.SnapshotTaken); ok && e.Node == 0 {
				taken++
			}
		}))
		s.elect(0, 1, 2)
		s.together()
		for range puts {
			s.ask(0, kv.Op{Kind: kind, Key: "x", Value: strings.Repeat("v", valueSize)})
			s.run(4 * hop)
		}
		require.Empty(t, s.violated())
		return taken
	}
	require.Zero(t, snapshots(10_000, 10, check.Put))
	require.Equal(t, puts/10, snapshots(10_000, 1000, check.Put))
	require.Equal(t, puts/2, snapshots(10_000, 5000, check.Put))

	// A state that grows must grow by half between two snapshots. An entry is a little larger than its value.
	var want int
	for size := 1; size <= puts; size += (size + 1) / 2 {
		want++
	}
	require.InDelta(t, want, snapshots(1, 5000, check.Append), 1)
}

// A snapshot is resent while the first copy is in flight. The late copy arrives after the follower has acknowledged
// later entries (figure 5.3, step 6).
func TestLateSnapshotUndoesNothing(t *testing.T) {
	violated := []string{"no going back", "leader completeness", "every quorum holds the committed prefix"}
	schedule(t, raft.Config{Servers: 3, SnapshotEvery: 3}, raft.OldSnapshotInstalled, violated, func(s *stage) {
		var old raft.InstallSnapshot
		s.w.Observe(sim.ObserverFunc(func(e *sim.Event) {
			if m, ok := e.Value.(raft.InstallSnapshot); ok && e.Kind == sim.Send {
				old = m
			}
		}))
		s.elect(0, 1)
		for range 4 {
			s.put(0, "1")
		}
		s.together()
		s.run(2 * time.Second)
		require.True(s.t, old.Done, "n2 was sent a snapshot")
		s.together(0, 2)
		s.put(0, "2")
		s.run(4 * hop)
		require.Equal(s.t, s.server(0).Committed(), s.server(2).Last())
		s.say(0, 2, old)
		s.run(4 * hop)
	})
}

// A snapshot is sent in chunks, each of which is acknowledged. The next heartbeat reveals a lost chunk, and a
// follower that crashes midway starts over (§5.1, figure 5.3).
func TestSnapshotInChunks(t *testing.T) {
	s := play(t, raft.Config{Servers: 3, SnapshotEvery: 3, SnapshotChunk: 100, Window: 1})
	chunks := 0
	s.w.Observe(sim.ObserverFunc(func(e *sim.Event) {
		if m, ok := e.Value.(raft.InstallSnapshot); ok && e.Kind == sim.Send && m.Data != "" {
			chunks++
			require.LessOrEqual(t, len(m.Data), 100)
		}
	}))
	s.elect(0, 1)
	s.ask(0, kv.Op{Kind: check.Put, Key: "long", Value: strings.Repeat("long ", 100)}) // 500 bytes: six chunks, including overhead
	s.put(0, "1")
	s.put(0, "2")
	s.together()
	s.until(func() bool { return chunks > 0 })
	s.together(0, 1) // one chunk is lost
	s.run(50 * ms)
	s.together()
	s.run(1030 * ms)
	s.crash(2)
	s.recover(2)
	s.run(3 * time.Second)
	require.Equal(t, s.server(0).Applied(), s.server(2).Applied())
	require.Equal(t, s.server(0).Store().Hash(), s.server(2).Store().Hash())
	require.Empty(t, s.violated())
	require.Greater(t, chunks, 6)
}

// A late reply shows that a follower that was due a snapshot has enough of the log to continue from there. The leader
// must then resume log replication, because the snapshot may be lost and nothing would request it again.
func TestLateAnswerSparesTheSnapshot(t *testing.T) {
	s := start(t, raft.Config{SnapshotEvery: 4, SnapshotKeep: 2})
	s.lead()
	for _, follower := range []sim.NodeID{1, 2} {
		s.settle(follower, raft.AppendEntriesReply{Term: 1, Success: true, Index: 1})
	}
	for id := range uint64(3) {
		s.settle(3, kv.Request{ID: id + 1, Op: kv.Op{Kind: check.Put, Key: "x", Value: "1"}})
	}
	s.settle(1, raft.AppendEntriesReply{Term: 1, Success: true, Index: 4})
	require.Equal(t, raft.Index(3), s.p.First(), "a snapshot of 4 stands for the first two entries")
	did := messages(s.settle(2, raft.AppendEntriesReply{Term: 1, Index: 4, ConflictIndex: 2}))
	require.Len(t, did, 1)
	require.IsType(t, raft.InstallSnapshot{}, did[0], "n2 seems to lack entry 2")
	did = messages(s.settle(2, raft.AppendEntriesReply{Term: 1, Success: true, Index: 3}))
	require.Len(t, did, 1)
	m, ok := did[0].(raft.AppendEntries)
	require.True(t, ok && m.PrevIndex == 3 && len(m.Entries) == 1, "n2 is sent %v, want entry 4", did[0])
}

// The configuration is part of the snapshot (§5.1), so a server that joins from a snapshot knows its peers.
func TestSnapshotHasTheConfiguration(t *testing.T) {
	s := play(t, raft.Config{Servers: 4, Voters: []sim.NodeID{0, 1, 2}, SnapshotEvery: 2})
	s.elect(0, 1, 2)
	s.together(0, 1, 2)
	s.run(2 * time.Second)
	s.change(0, 0, 1)
	s.run(2 * time.Second)
	for range 5 {
		s.put(0, "1")
	}
	s.run(2 * time.Second)
	s.together()
	s.say(4, 0, raft.ChangeRequest{ID: 2, Voters: []sim.NodeID{0, 1}, Learners: []sim.NodeID{3}})
	s.run(4 * time.Second)
	require.Equal(t, []sim.NodeID{0, 1}, s.server(3).Configuration().Voters)
	s.crash(3)
	s.recover(3)
	require.Equal(t, []sim.NodeID{0, 1}, s.server(3).Configuration().Voters)
	require.Empty(t, s.violated())
}

// A follower whose entries conflict with the leader's snapshot installs the snapshot (figure 5.3, step 6). Having an
// entry at the snapshot's index is not enough; the term must match too.
func TestSnapshotReplacesOtherEntries(t *testing.T) {
	s := play(t, raft.Config{Servers: 3, SnapshotEvery: 3})
	s.elect(2, 1)
	s.together(2)
	for range 6 {
		s.put(2, "never known to others")
	}
	s.elect(0, 1)
	for range 4 {
		s.put(0, "1")
	}
	s.run(4 * hop)
	require.Greater(t, s.server(0).First(), raft.Index(1))
	s.together()
	s.run(4 * time.Second)
	require.Equal(t, s.server(0).Last(), s.server(2).Last())
	require.Equal(t, s.server(0).Store().Hash(), s.server(2).Store().Hash())
	require.Empty(t, s.violated())
}

// n2 leads term 1, is cut off, and appends entries 2 to 7. n0 leads term 2, commits other entries, and compacts its log.
// After the partition heals, n2 installs a snapshot that ends within its own tail. With the bug, entries of term 1 then
// follow a snapshot that ends in term 2.
func TestStaleSuffixKept(t *testing.T) {
	schedule(t, raft.Config{Servers: 3, SnapshotEvery: 3}, raft.StaleSuffixKept, []string{"log matching"}, func(s *stage) {
		s.elect(2, 1)
		s.together(2)
		for range 6 {
			s.put(2, "never replicated")
		}
		s.elect(0, 1)
		for range 4 {
			s.put(0, "1")
		}
		s.together()
		s.run(4 * time.Second)
		require.Greater(s.t, s.server(2).First(), raft.Index(1), "n2 has installed a snapshot")
	})
}

func TestUnreadableSnapshotStopsTheRun(t *testing.T) {
	s := play(t, raft.Config{Servers: 3})
	config := raft.Configuration{Voters: nodes(0, 1, 2)}
	s.say(0, 2, raft.InstallSnapshot{Term: 1, Index: 50, At: 1, Config: config, Data: "garbage", Done: true})
	require.ErrorContains(t, s.w.Err(), "the snapshot of 50 is unreadable")
}
