package raft_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/check"
)

func TestDeposedLeaderRepliesOnlyToItsOwnClients(t *testing.T) {
	put := kv.Op{Kind: check.Put, Key: "x"}
	s := start(t, raft.Config{})
	inherited := raft.Entry{Term: 1, Data: kv.Command{Op: put, Client: 3, Request: 1}}
	s.settle(1, raft.AppendEntries{Term: 1, Entries: []raft.Entry{inherited}})
	s.lead()
	s.settle(3, kv.Request{ID: 2, Op: put})
	did := s.settle(1, raft.AppendEntriesReply{Term: 9})
	require.Equal(t, []kv.Reply{{ID: 2, Status: kv.Uncertain}}, sentTo[kv.Reply](did, 3))
}

func TestFollowerReadWithoutAReadIndexIsRedirectedOnce(t *testing.T) {
	s := start(t, raft.Config{Reads: raft.ReadIndex, FollowerReads: true}, 1)
	did := s.settle(3, kv.Request{ID: 7, Op: kv.Op{Kind: check.Get, Key: "x"}})
	refusal := raft.ReadIndexReply{ID: sentTo[raft.ReadIndexRequest](did, 1)[0].ID}

	replies := sentTo[kv.Reply](s.settle(1, refusal), 3)
	require.Len(t, replies, 1)
	require.Equal(t, kv.NotLeader, replies[0].Status)
	require.Empty(t, sentTo[kv.Reply](s.settle(1, refusal), 3), "after a duplicate")
	require.Empty(t, sentTo[kv.Reply](s.settle(2, raft.AppendEntries{Term: 2}), 3), "after a change of leader")
}

func TestOperatorCommandsBecomeRequests(t *testing.T) {
	s := play(t, raft.Config{Servers: 5, Voters: nodes(0, 1, 2), Learners: nodes(3)})
	for _, c := range []struct {
		command string
		with    []sim.NodeID
		want    sim.Message
	}{
		{raft.AddServer, nil, raft.ChangeRequest{Voters: nodes(0, 1, 2, 3)}},
		{raft.AddServer, nodes(4), raft.ChangeRequest{Voters: nodes(0, 1, 2, 4), Learners: nodes(3)}},
		{raft.AddServer, nodes(1), nil},
		{raft.RemoveServer, nil, raft.ChangeRequest{Voters: nodes(1, 2), Learners: nodes(3)}},
		{raft.RemoveServer, nodes(3), raft.ChangeRequest{Voters: nodes(0, 1, 2)}},
		{raft.RemoveServer, nodes(4), nil},
		{raft.AddLearner, nodes(4), raft.ChangeRequest{Voters: nodes(0, 1, 2), Learners: nodes(3, 4)}},
		{raft.AddLearner, nodes(2), raft.ChangeRequest{Voters: nodes(0, 1), Learners: nodes(2, 3)}},
		{raft.AddLearner, nodes(3), nil},
		{raft.ReplaceServer, nil, raft.ChangeRequest{Voters: nodes(1, 2, 3, 4), Joint: true}},
		{raft.ReplaceServer, nodes(1, 4), raft.ChangeRequest{Voters: nodes(0, 2, 3), Joint: true}},
		{raft.Transfer, nil, raft.TransferRequest{To: sim.Nobody}},
		{raft.Transfer, nodes(2, 1), raft.TransferRequest{To: 2}},
	} {
		require.Equal(t, c.want, s.server(0).Request(c.command, c.with), "%s %v", c.command, c.with)
	}
}
