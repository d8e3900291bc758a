package raft_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// A pre-vote starts afresh: neither the votes nor the leader of the last election count (§9.6).
func TestIsolatedServersKeepTheirTermAndForgetTheLeader(t *testing.T) {
	cfg := brisk(3)
	cfg.PreVote = true
	cfg.CheckQuorum = true
	s := play(t, cfg)
	s.elect(0, 1, 2)
	s.run(4 * hop)
	s.together(0)
	s.run(5 * cfg.ElectionMax)
	for _, id := range nodes(0, 1, 2) {
		require.Equal(t, raft.PreCandidate, s.server(id).Role(), id)
		require.Equal(t, raft.Term(1), s.server(id).Term(), id)
		require.Equal(t, sim.Nobody, s.server(id).KnownLeader(), id)
	}
}

func TestTransferWithoutATargetChoosesTheVoterWithTheLongestLog(t *testing.T) {
	for _, ahead := range nodes(2, 3) {
		s := play(t, raft.Config{Servers: 4, Voters: nodes(0, 2, 3), Learners: nodes(1)})
		s.elect(0, 1, 2, 3)
		s.run(4 * hop)
		s.together(0, 1, ahead)
		s.put(0, "1")
		s.run(4 * hop)
		s.together()
		s.say(4, 0, raft.TransferRequest{To: sim.Nobody})
		s.run(time.Second)
		require.Equal(t, ahead, leaderOf(s.w.View(), 4))
	}
}

func TestTransferToAnyoneButAnotherVoterIsRefusedAtOnce(t *testing.T) {
	for name, target := range map[string]sim.NodeID{"the leader": 0, "a learner": 2, "a spare server": 3} {
		s := play(t, raft.Config{Servers: 4, Voters: nodes(0, 1), Learners: nodes(2)})
		s.elect(0, 1, 2)
		s.run(4 * hop)
		s.say(4, 0, raft.TransferRequest{To: target})
		s.run(hop)
		require.Equal(t, []sim.Message{raft.TransferReply{Status: kv.Unavailable, Leader: sim.Nobody}}, s.replies.others, name)
		require.False(t, s.server(0).HandsOver(), name)
	}
}
