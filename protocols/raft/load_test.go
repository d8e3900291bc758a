package raft_test

import (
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
