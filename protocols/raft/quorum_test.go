package raft_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// flexible lists legal sizes for five voters: a smaller commit quorum, the leader alone, and a larger one.
var flexible = []raft.Config{
	{Servers: 5, ElectionQuorum: 4, CommitQuorum: 2},
	{Servers: 5, ElectionQuorum: 5, CommitQuorum: 1},
	{Servers: 5, ElectionQuorum: 3, CommitQuorum: 4},
}

// firstServers returns the servers from n0 on.
func firstServers(count int) []sim.NodeID { return nodes(0, 1, 2, 3, 4)[:count] }

func TestElectionsNeedAnElectionQuorum(t *testing.T) {
	for _, cfg := range flexible {
		for connected := 2; connected <= 5; connected++ {
			cfg.PreVote = true
			cfg.ElectionMin = 200 * ms
			s := play(t, cfg)
			s.together(firstServers(connected)...)
			s.run(3 * time.Second)
			canElect := connected >= cfg.ElectionQuorum
			require.Equal(t, canElect, leaderOf(s.w.View(), 5) != sim.Nobody, "%d of %+v", connected, cfg)
			require.Equal(t, canElect, s.server(0).Term() > 0, "a pre-vote succeeds only if the election can")
		}
	}
}

func TestLeaderServesWithACommitQuorum(t *testing.T) {
	for _, cfg := range flexible {
		for _, cfg.Reads = range []raft.ReadMode{raft.ReadLog, raft.ReadIndex, raft.ReadLease} {
			for connected := 1; connected <= 5; connected++ {
				cfg.CheckQuorum = true
				cfg.ElectionMin = 200 * ms
				cfg.ElectionMax = 200 * ms // all time out together, so only n0 is ever elected
				s := play(t, cfg)
				s.elect(0, 1, 2, 3, 4)
				s.run(100 * ms)
				s.crash(firstServers(5)[connected:]...)
				s.run(cfg.ElectionMin) // any lease of the larger cluster has ended
				requests := []uint64{s.get(0), s.put(0, "1")}
				s.run(3 * cfg.ElectionMax)

				canCommit := connected >= cfg.CommitQuorum
				for _, id := range requests {
					reply, ok := s.answer(id)
					require.Equal(t, canCommit, ok && reply.Status == kv.OK, "request %d with %d of %+v", id, connected, cfg)
				}
				require.Equal(t, canCommit, s.server(0).Leader() && s.server(0).Term() == 1, "CheckQuorum with %d of %+v", connected, cfg)
				require.Empty(t, s.violated())
			}
		}
	}
}

func TestLearnersCountTowardNoQuorum(t *testing.T) {
	s := play(t, raft.Config{Servers: 5, Learners: nodes(4), ElectionQuorum: 3, CommitQuorum: 2})
	s.elect(0, 1, 2)
	s.together(0, 4)
	id := s.put(0, "1")
	s.run(3 * time.Second)
	_, isAnswered := s.answer(id)
	require.False(t, isAnswered)

	s.together(0, 3)
	s.run(3 * time.Second)
	_, isAnswered = s.answer(id)
	require.True(t, isAnswered)
}

func TestFixedQuorumsRefuseAChange(t *testing.T) {
	for _, cfg := range append(flexible, raft.Config{Servers: 5}) {
		s := play(t, cfg)
		s.elect(0, 1, 2, 3, 4)
		s.run(4 * hop)
		s.say(5, 0, raft.ChangeRequest{ID: 1, Voters: nodes(0, 1, 2, 3)})
		s.run(6 * hop)
		want := kv.Unavailable
		if cfg.ElectionQuorum == 0 {
			want = kv.OK
		}
		require.Equal(t, []sim.Message{raft.ChangeReply{ID: 1, Status: want, Leader: sim.Nobody}}, s.replies.others)
	}
}
