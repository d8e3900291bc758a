package raft_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/simtest"
)

// The tests in this file cover what a leader sends when many messages are in flight.

// sentTo returns the messages of one type that were sent to a server.
func sentTo[M sim.Message](e simtest.Effects, to sim.NodeID) (all []M) {
	for _, s := range e.Sends {
		if m, ok := s.Message.(M); ok && s.To == to {
			all = append(all, m)
		}
	}
	return all
}

// leading starts a leader whose first entry both followers have.
func leading(t *testing.T, cfg raft.Config) *solo {
	s := start(t, cfg)
	s.lead()
	for _, follower := range []sim.NodeID{1, 2} {
		s.settle(follower, raft.AppendEntriesReply{Term: 1, Success: true, Index: 1})
	}
	return s
}

// put makes the leader append an entry.
func (s *solo) put(key string) simtest.Effects {
	return s.settle(3, kv.Request{ID: uint64(s.p.Last()), Op: kv.Op{Kind: check.Put, Key: key, Value: "1"}})
}

// stream makes the leader append entries, and returns the messages that carry them to n1.
func (s *solo) stream(count int) (sent []raft.AppendEntries) {
	for range count {
		sent = append(sent, sentTo[raft.AppendEntries](s.put("x"), 1)...)
	}
	return sent
}

func accepted(m raft.AppendEntries) raft.AppendEntriesReply {
	return raft.AppendEntriesReply{Term: m.Term, Success: true, Index: m.PrevIndex + raft.Index(len(m.Entries)), Contact: m.Contact}
}

func rejected(m raft.AppendEntries) raft.AppendEntriesReply {
	return raft.AppendEntriesReply{Term: m.Term, Index: m.PrevIndex, ConflictIndex: m.PrevIndex, Contact: m.Contact}
}

func TestStaleAcknowledgmentDoesNotEndAProbe(t *testing.T) {
	s := leading(t, raft.Config{})
	sent := s.stream(5)
	s.settle(1, accepted(sent[1]))
	require.Len(t, sentTo[raft.AppendEntries](s.settle(1, rejected(sent[3])), 1), 1, "the probe")
	require.Empty(t, sentTo[raft.AppendEntries](s.settle(1, accepted(sent[0])), 1))
}

func TestLeaderGoesBackOnceForAGap(t *testing.T) {
	s := leading(t, raft.Config{})
	sent := s.stream(5)
	s.settle(1, rejected(sent[2])) // the second message was lost
	again := sentTo[raft.AppendEntries](s.settle(1, accepted(sent[0])), 1)
	require.Len(t, again, 1)
	require.Empty(t, sentTo[raft.AppendEntries](s.settle(1, rejected(sent[3])), 1))
	require.Empty(t, sentTo[raft.AppendEntries](s.settle(1, rejected(sent[4])), 1))

	next := s.stream(1)[0]
	require.NotEmpty(t, sentTo[raft.AppendEntries](s.settle(1, rejected(next)), 1), "the resent entries were lost too")
}

// With a lease, no round of heartbeats tells the follower the commit index before the reply does.
func TestFollowerLearnsTheCommitFromTheReadIndex(t *testing.T) {
	served := func(at raft.Term) bool {
		s := start(t, raft.Config{Reads: raft.ReadLease, CheckQuorum: true, FollowerReads: true}, 1, 1)
		request := sentTo[raft.ReadIndexRequest](s.settle(3, kv.Request{ID: 1, Op: kv.Op{Kind: check.Get, Key: "x"}}), 1)[0]
		did := s.settle(1, raft.ReadIndexReply{ID: request.ID, OK: true, Index: 2, At: at})
		return len(sentTo[kv.Reply](did, 3)) > 0
	}
	require.True(t, served(1))
	require.False(t, served(2), "another entry was committed at that index")
}

// behind starts a leader that has compacted its log, and returns the chunks that it sends to n2, which lacks that part.
func behind(t *testing.T, cfg raft.Config) (*solo, []raft.InstallSnapshot) {
	cfg.SnapshotEvery = 4
	s := leading(t, cfg)
	s.commit(3)
	did := s.settle(2, raft.AppendEntriesReply{Term: 1, Index: 4, ConflictIndex: 2})
	return s, sentTo[raft.InstallSnapshot](did, 2)
}

// commit makes the leader append entries, and n1 acknowledge them.
func (s *solo) commit(count int) {
	for range count {
		s.settle(1, accepted(s.stream(1)[0]))
	}
}

// heartbeats lets the leader's heartbeat timer expire, and returns what n2 is sent of its snapshot.
func (s *solo) heartbeats(count int) (sent []raft.InstallSnapshot) {
	for range count {
		sent = append(sent, sentTo[raft.InstallSnapshot](s.Timeout(raft.HeartbeatTimeout), 2)...)
	}
	return sent
}

func received(m raft.InstallSnapshot, next int) raft.InstallSnapshotReply {
	return raft.InstallSnapshotReply{Term: m.Term, Index: m.Index, Next: next, Contact: m.Contact}
}

func TestSnapshotChunksFillTheWindow(t *testing.T) {
	s, chunks := behind(t, raft.Config{SnapshotChunk: 2, Window: 3})
	require.Len(t, chunks, 3)
	require.Empty(t, sentTo[raft.InstallSnapshot](s.settle(2, received(chunks[1], 0)), 2), "the first chunk may be late")
	require.Len(t, sentTo[raft.InstallSnapshot](s.settle(2, received(chunks[0], 4)), 2), 2)

	heartbeat := s.heartbeats(1)[0]
	require.Empty(t, heartbeat.Data)
	again := sentTo[raft.InstallSnapshot](s.settle(2, received(heartbeat, 4)), 2)
	require.Equal(t, 4, again[0].Offset, "the third chunk was lost")
	require.Empty(t, sentTo[raft.InstallSnapshot](s.settle(2, received(heartbeat, 4)), 2), "a duplicate of that reply")
}

func TestSnapshotChunksMayArriveInAnyOrder(t *testing.T) {
	leader, chunks := behind(t, raft.Config{SnapshotChunk: 4})
	require.True(t, chunks[len(chunks)-1].Done)
	follower := start(t, raft.Config{})
	for _, chunk := range slices.Backward(chunks) {
		follower.settle(1, chunk)
		follower.settle(1, chunk)
	}
	require.Equal(t, leader.p.Store().Dump(), follower.p.Store().Dump())
}

func TestLeaderKeepsTheLogThatFollowsASnapshotInFlight(t *testing.T) {
	s, chunks := behind(t, raft.Config{})
	s.commit(8)
	did := s.settle(2, raft.InstallSnapshotReply{Term: 1, Index: chunks[0].Index, Done: true})
	rest := sentTo[raft.AppendEntries](did, 2)
	require.Len(t, rest, 1)
	require.Equal(t, chunks[0].Index, rest[0].PrevIndex)

	s.settle(2, accepted(rest[0]))
	s.commit(4)
	require.Equal(t, accepted(rest[0]).Index+1, s.p.First(), "the leader discards what n2 has")
}

func TestSilentFollowerDoesNotHoldUpCompaction(t *testing.T) {
	s, _ := behind(t, raft.Config{ElectionMax: 300 * ms, Heartbeat: 100 * ms})
	heartbeats := s.heartbeats(4)
	s.commit(4)
	require.Equal(t, s.p.Last()+1, s.p.First())
	chunks := sentTo[raft.InstallSnapshot](s.settle(2, received(heartbeats[3], 0)), 2)
	require.Equal(t, s.p.Last(), chunks[0].Index, "n2 is back, and gets the latest snapshot")
}

func TestBusyFollowerKeepsEntriesThatArriveEarly(t *testing.T) {
	const size = 10
	batch := func(term raft.Term, prev raft.Index) raft.AppendEntries {
		return raft.AppendEntries{Term: term, PrevIndex: prev, PrevTerm: 1, Entries: formatEntries(slices.Repeat([]raft.Term{1}, size)...)}
	}
	s := start(t, raft.Config{}, 1)
	for _, prev := range []raft.Index{21, 11} {
		require.False(t, sentTo[raft.AppendEntriesReply](s.settle(1, batch(1, prev)), 1)[0].Success)
	}
	replies := sentTo[raft.AppendEntriesReply](s.settle(1, batch(1, 1)), 1)
	require.Equal(t, []raft.AppendEntriesReply{{Term: 1, Success: true, Index: 31}}, replies)

	s.settle(1, batch(1, 41))
	s.settle(2, batch(2, 31))
	require.Equal(t, raft.Index(41), s.p.Last(), "the entries of an earlier leader are dropped")
}

func TestFollowerKeepsOnlyEarlyEntriesAndOnlyUnderLoad(t *testing.T) {
	after := func(prev raft.Index, entries int) raft.AppendEntries {
		return raft.AppendEntries{Term: 1, PrevIndex: prev, PrevTerm: 1, Entries: formatEntries(slices.Repeat([]raft.Term{1}, entries)...)}
	}
	for name, c := range map[string]struct {
		early []raft.AppendEntries
		last  raft.Index
	}{
		"a backlog of 15":                  {[]raft.AppendEntries{after(2, 13)}, 2},
		"a backlog of 16":                  {[]raft.AppendEntries{after(2, 14)}, 16},
		"a heartbeat takes no slot":        {[]raft.AppendEntries{after(2, 14), after(16, 0)}, 16},
		"a full window drops its earliest": {[]raft.AppendEntries{after(2, 14), after(16, 1)}, 2},
	} {
		s := start(t, raft.Config{Window: 1}, 1)
		for _, m := range c.early {
			s.settle(1, m)
		}
		s.settle(1, after(1, 1))
		require.Equal(t, c.last, s.p.Last(), name)
	}
}

func TestReplicationResumesAfterTheAcknowledgedEntry(t *testing.T) {
	for acknowledged := range raft.Index(4) {
		s := start(t, raft.Config{}, 1, 1, 1)
		s.lead()
		sent := sentTo[raft.AppendEntries](s.settle(2, raft.AppendEntriesReply{Term: 2, Success: true, Index: acknowledged}), 2)
		require.Len(t, sent, 1)
		require.Equal(t, acknowledged, sent[0].PrevIndex)
	}
}

// A heartbeat's reply may report fewer bytes than before, after a restart, or more, after lost replies.
func TestSnapshotResumesWithOneWindowFromTheReportedOffset(t *testing.T) {
	for _, next := range []int{0, 2, 6} {
		s, chunks := behind(t, raft.Config{SnapshotChunk: 2, Window: 2})
		s.settle(2, received(chunks[0], 2))
		heartbeat := s.heartbeats(1)[0]
		var offsets []int
		for _, chunk := range sentTo[raft.InstallSnapshot](s.settle(2, received(heartbeat, next)), 2) {
			offsets = append(offsets, chunk.Offset)
		}
		require.Equal(t, []int{next, next + 2}, offsets)
	}
}
