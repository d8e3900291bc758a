package raft_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// change requests a new configuration from a server.
func (s *stage) change(id sim.NodeID, voters ...sim.NodeID) {
	s.say(sim.NodeID(s.servers), id, raft.ChangeRequest{ID: 1, Voters: voters})
}

// This is the bug in single-server changes as first published (Ongaro, raft-dev, 10 July 2015). S1 to S5 are n0 to n4,
// and the cluster starts as S1 to S4. S1 adds S5 and S2 removes S1, each in a term in which it has committed nothing,
// so their majorities need not intersect.
func TestChangeBeforeCommit(t *testing.T) {
	cfg := raft.Config{Servers: 5, Voters: []sim.NodeID{0, 1, 2, 3}, NoEntryAtTermStart: true}
	violated := []string{"configurations intersect", "leader completeness", "election safety"}
	schedule(t, cfg, raft.ChangeBeforeCommit, violated, func(s *stage) {
		s.elect(0, 1, 2)
		s.put(0, "1")
		s.together()
		s.run(2 * time.Second)

		s.together(0, 4) // S1 adds S5: the entry is on S1 and S5
		s.change(0, 0, 1, 2, 3, 4)
		s.run(6 * hop)
		require.Len(s.t, s.server(4).Configuration().Voters, 5)

		s.elect(1, 2, 3) // S2 is elected by S2, S3 and S4, and removes S1: the entry is on S2 and S3
		s.together(1, 2)
		s.change(1, 1, 2, 3)
		s.run(6 * hop)

		s.elect(0, 3, 4) // S1 is elected by S1, S4 and S5
		s.put(0, "2")
		s.run(2 * time.Second)
	})
}

// With two changes at a time, n0 shrinks the cluster from five servers to three without the others hearing of it. It
// then commits with n1 alone, unknown to n2, n3 and n4, which are a majority of the five (§4.1).
func TestChangeWhileChanging(t *testing.T) {
	violated := []string{"configurations intersect", "leader completeness", "election safety"}
	schedule(t, raft.Config{Servers: 5}, raft.ChangeWhileChanging, violated, func(s *stage) {
		s.elect(0, 1, 2, 3, 4)
		s.together()
		s.run(2 * time.Second)
		s.together(0, 1)
		s.change(0, 0, 1, 2, 3)
		s.change(0, 0, 1, 2)
		s.put(0, "1")
		s.run(6 * hop)
		s.elect(2, 3, 4)
		s.put(2, "2")
		s.run(2 * time.Second)
	})
}

// reply returns the last response to a change or a transfer.
func (s *stage) reply() (status kv.Status, ok bool) {
	for _, m := range s.replies.others {
		switch m := m.(type) {
		case raft.ChangeReply:
			status, ok = m.Status, true
		case raft.TransferReply:
			status, ok = m.Status, true
		}
	}
	return status, ok
}

// A new server catches up before it gets a vote, so adding it never blocks commits (§4.2.1).
func TestNewServerCatchesUpFirst(t *testing.T) {
	s := play(t, raft.Config{Servers: 4, Voters: []sim.NodeID{0, 1, 2}, MaxBatch: 4})
	s.elect(0, 1)
	for range 40 {
		s.put(0, "1")
	}
	s.together(0, 1) // n3 cannot be reached
	s.change(0, 0, 1, 2, 3)
	s.run(4 * hop)
	require.Len(t, s.server(0).Configuration().Voters, 3, "n3 has nothing yet")
	s.put(0, "2")
	s.run(4 * hop)
	require.Equal(t, s.server(0).Last(), s.server(0).Committed(), "and the cluster goes on")
	s.together(0, 1, 3)
	s.run(2 * time.Second)
	require.Len(t, s.server(3).Configuration().Voters, 4)
	status, ok := s.reply()
	require.True(t, ok)
	require.Equal(t, kv.OK, status)
	require.Empty(t, s.violated())
}

// A new server that never catches up is not added (§4.2.1).
func TestNewServerThatIsDeadIsNotAdded(t *testing.T) {
	cfg := raft.Config{Servers: 4, Voters: []sim.NodeID{0, 1, 2}, CatchUpRounds: 2, ElectionMin: time.Second, ElectionMax: 1100 * ms, Heartbeat: 100 * ms}
	s := play(t, cfg)
	s.elect(0, 1)
	s.together(0, 1, 2)
	s.change(0, 0, 1, 2, 3)
	s.run(3 * time.Second)
	status, ok := s.reply()
	require.True(t, ok)
	require.Equal(t, kv.Unavailable, status)
	require.Len(t, s.server(0).Configuration().Voters, 3)
}

// A leader that removes itself keeps leading, without counting itself, until the change is committed. It then steps
// down (§4.2.2).
func TestLeaderRemovesItself(t *testing.T) {
	s := play(t, raft.Config{Servers: 3})
	s.elect(0, 1, 2)
	s.together()
	s.run(2 * time.Second)
	s.together(0, 1)
	s.change(0, 1, 2)
	s.run(6 * hop)
	require.True(t, s.server(0).Leader(), "n0 and n1 are no majority of n1 and n2")
	require.Equal(t, raft.Index(1), s.server(0).Committed())
	s.together()
	s.run(2 * time.Second)
	require.False(t, s.server(0).Leader())
	require.Equal(t, raft.Index(2), s.server(1).Committed(), "its last heartbeat says that it is over")
	s.elect(1, 2)
	id := s.put(1, "1")
	s.run(4 * hop)
	r, ok := s.answer(id)
	require.True(t, ok && r.Status == kv.OK)
	require.Empty(t, s.violated())
}

// In the joint configuration neither majority decides alone (§4.3).
func TestJointNeedsBothMajorities(t *testing.T) {
	for _, reached := range [][]sim.NodeID{{0, 1, 2}, {0, 3, 4, 5}} {
		s := play(t, raft.Config{Servers: 6, Voters: []sim.NodeID{0, 1, 2}})
		s.elect(0, 1, 2)
		s.together()
		s.run(2 * time.Second)
		s.change(0, 3, 4, 5) // the new servers catch up: the first AppendEntries is rejected, the next accepted
		s.run(4 * hop)
		require.NotEmpty(t, s.server(0).Configuration().Outgoing)
		s.together(reached...)
		before := s.server(0).Committed()
		s.put(0, "1")
		s.run(2 * time.Second)
		require.Equal(t, before, s.server(0).Committed(), "%v do not decide alone", reached)
		s.together()
		s.run(2 * time.Second)
		require.Equal(t, []sim.NodeID{3, 4, 5}, s.server(3).Configuration().Voters)
		require.Empty(t, s.server(3).Configuration().Outgoing)
		require.False(t, s.server(0).Leader())
		require.Empty(t, s.violated())
	}
}

// A configuration takes effect as soon as it is in the log, even if uncommitted, and is undone if its entry is
// overwritten (§4.1).
func TestOverwrittenConfigurationIsUndone(t *testing.T) {
	s := play(t, raft.Config{Servers: 3})
	s.elect(0, 1, 2)
	s.together()
	s.run(2 * time.Second)
	s.together(0)
	s.change(0, 0, 1)
	require.Len(t, s.server(0).Configuration().Voters, 2)
	s.elect(1, 2)
	s.together()
	s.run(2 * time.Second)
	require.Len(t, s.server(0).Configuration().Voters, 3)
	status, ok := s.reply()
	require.True(t, ok)
	require.Equal(t, kv.Uncertain, status)
	require.Empty(t, s.violated())
}

// Learners get the log but no vote.
func TestLearner(t *testing.T) {
	s := play(t, raft.Config{Servers: 3, Voters: []sim.NodeID{0, 1}})
	s.elect(0, 1)
	s.together()
	s.run(2 * time.Second)
	s.say(3, 0, raft.ChangeRequest{ID: 1, Voters: []sim.NodeID{0, 1}, Learners: []sim.NodeID{2}})
	s.run(2 * time.Second)
	require.Equal(t, s.server(0).Last(), s.server(2).Applied())
	s.together(0, 2)
	before := s.server(0).Committed()
	s.put(0, "1")
	s.run(2 * time.Second)
	require.Equal(t, s.server(0).Last(), s.server(2).Last())
	require.Equal(t, before, s.server(0).Committed(), "a learner does not count")
	s.stand(2)
	require.Equal(t, raft.Follower, s.server(2).Role())
	require.Empty(t, s.violated())
}

// A removed server does not know that it was removed. It hears from no leader and campaigns forever. With CheckQuorum,
// servers that hear from the leader ignore it (§4.2.3). Without CheckQuorum, it deposes one leader after another.
func TestRemovedServerDisrupts(t *testing.T) {
	for _, check := range []bool{false, true} {
		cfg := raft.Config{Servers: 4, CheckQuorum: check, ElectionMin: 150 * ms, ElectionMax: 300 * ms, Heartbeat: 50 * ms}
		s := play(t, cfg)
		s.run(time.Second)
		leader := leaderOf(s.w.View(), 4)
		require.NotEqual(t, sim.Nobody, leader)
		removed := (leader + 1) % 4
		var rest []sim.NodeID
		for id := range sim.NodeID(4) {
			if id != removed {
				rest = append(rest, id)
			}
		}
		s.change(leader, rest...)
		s.run(100 * ms)
		term := s.server(leader).Term()
		s.run(5 * time.Second)
		require.Greater(t, s.server(removed).Stats().Campaigns, 3)
		if check {
			require.Equal(t, term, s.server(leader).Term())
			require.True(t, s.server(leader).Leader())
		} else {
			require.Greater(t, s.server(leader).Term(), term+3)
		}
		require.Empty(t, s.violated())
	}
}

// brisk returns settings with realistic timeouts.
func brisk(servers int) raft.Config {
	return raft.Config{Servers: servers, ElectionMin: 150 * ms, ElectionMax: 300 * ms, Heartbeat: 50 * ms, PreVote: true, CheckQuorum: true}
}

// Figure 4.1 gives up on a new server only if it stalls, or if the last round is too long. Here the first round takes
// 100 round trips of 20 ms, where two rounds of ElectionMax are 600 ms.
func TestNewServerIsAddedWhileItAdvances(t *testing.T) {
	for name, c := range map[string]struct {
		snapshotEvery int
		crashes       bool
		want          kv.Status
	}{
		"through entries":    {want: kv.OK},
		"through a snapshot": {snapshotEvery: 100, want: kv.OK},
		"until it crashes":   {crashes: true, want: kv.Unavailable},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := brisk(4)
			cfg.Voters = nodes(0, 1, 2)
			cfg.Window = 1
			cfg.MaxBatch = 1
			cfg.CatchUpRounds = 2
			cfg.SnapshotEvery = c.snapshotEvery
			cfg.SnapshotChunk = 1
			s := play(t, cfg)
			s.elect(0, 1, 2)
			s.together()
			for range 100 {
				s.put(0, strings.Repeat("v", 100))
			}
			s.run(2 * time.Second)
			s.change(0, 0, 1, 2, 3)
			s.run(time.Second)
			_, ok := s.reply()
			require.False(t, ok, "n3 is still catching up")
			if c.crashes {
				s.crash(3)
				s.run(cfg.ElectionMax + 2*hop)
			} else {
				s.run(4 * time.Second)
			}
			status, ok := s.reply()
			require.True(t, ok)
			require.Equal(t, c.want, status)
		})
	}
}

// Once the target of a transfer is told to campaign, a further entry would make it lose (§3.10).
func TestChangeWaitsForATransfer(t *testing.T) {
	for name, c := range map[string]struct {
		voters  []sim.NodeID
		request raft.ChangeRequest
		lead    time.Duration // the change's next entry is then due while the TimeoutNow is in flight
	}{
		"catch-up": {nodes(0, 1, 2), raft.ChangeRequest{Voters: nodes(0, 1, 2, 3)}, 35 * ms},
		"joint":    {nodes(0, 1, 2, 3), raft.ChangeRequest{Voters: nodes(0, 1, 2), Joint: true}, ms},
	} {
		begin := func(t *testing.T) *stage {
			cfg := brisk(4)
			cfg.Voters = c.voters
			s := play(t, cfg)
			s.elect(0, c.voters...)
			s.together()
			s.run(100 * ms)
			require.NoError(t, s.w.Inject(4, 0, c.request))
			s.run(c.lead)
			s.say(4, 0, raft.TransferRequest{To: 1})
			return s
		}
		t.Run(name+", the target leads", func(t *testing.T) {
			s := begin(t)
			s.run(10 * hop)
			require.Equal(t, sim.NodeID(1), leaderOf(s.w.View(), 4))
		})
		t.Run(name+", the change resumes if the target fails", func(t *testing.T) {
			s := begin(t)
			s.until(func() bool { return s.server(1).Role() == raft.Candidate })
			s.crash(1)
			s.act(sim.Cut{From: nodes(1), To: nodes(0, 2, 3), OneWay: true})
			s.run(200 * ms)
			require.True(t, s.server(0).Leader())
			require.Equal(t, c.request.Voters, s.server(0).Configuration().Voters)
			require.Empty(t, s.server(0).Configuration().Outgoing)
		})
	}
}

// Unavailable would tell the requester that nothing was started.
func TestDuplicateOfAPendingRequestIsNotRefused(t *testing.T) {
	for _, request := range []sim.Message{raft.ChangeRequest{ID: 7, Voters: nodes(0, 1)}, raft.TransferRequest{ID: 7, To: 1}} {
		s := play(t, raft.Config{Servers: 3})
		s.elect(0, 1, 2)
		s.run(100 * ms)
		require.NoError(t, s.w.Inject(3, 0, request))
		require.NoError(t, s.w.Inject(3, 0, request))
		s.run(time.Second)
		require.Len(t, s.replies.others, 1)
		status, _ := s.reply()
		require.Equal(t, kv.OK, status)
	}
}

func TestInvalidChangeIsRefusedAtOnce(t *testing.T) {
	for name, request := range map[string]raft.ChangeRequest{
		"a voter that is no server":   {Voters: nodes(0, 1, 2, 3)},
		"a learner that is no server": {Voters: nodes(0, 1, 2), Learners: nodes(3)},
		"a negative ID":               {Voters: nodes(0, 1, sim.Nobody)},
		"no voters":                   {Learners: nodes(0)},
		"both voter and learner":      {Voters: nodes(0, 1, 2), Learners: nodes(2)},
	} {
		s := play(t, raft.Config{Servers: 3})
		s.elect(0, 1, 2)
		s.run(4 * hop)
		s.say(3, 0, request)
		s.run(hop)
		require.Empty(t, s.violated(), name)
		require.Equal(t, []sim.Message{raft.ChangeReply{Status: kv.Unavailable, Leader: sim.Nobody}}, s.replies.others, name)
		require.Equal(t, raft.Index(1), s.server(0).Last(), name)
	}
}

// The commit of an earlier entry must not end a step of a change: the new configuration follows only a committed joint one
// (§4.3), and a leader steps down only once its removal is committed (§4.2.2).
func TestChangeWaitsForTheCommitOfItsOwnEntry(t *testing.T) {
	for name, c := range map[string]struct{ voters, outgoing []sim.NodeID }{
		"joint":        {nodes(0), nodes(0, 1, 2)},
		"self-removal": {nodes(1, 2), nil},
	} {
		s := play(t, raft.Config{Servers: 3})
		s.elect(0, 1, 2)
		s.run(4 * hop)
		s.put(0, "earlier")
		s.run(hop / 2)
		require.NoError(t, s.w.Inject(3, 0, raft.ChangeRequest{Voters: c.voters}))
		s.run(hop / 2) // the acknowledgments of the put are on their way back
		s.act(sim.Cut{From: nodes(0), To: nodes(1, 2), OneWay: true})
		s.run(4 * hop)
		require.Empty(t, s.violated(), name)
		require.Equal(t, raft.Index(2), s.server(0).Committed(), name)
		require.Equal(t, raft.Configuration{Voters: c.voters, Outgoing: c.outgoing}.String(), raft.Configuration(s.server(0).Configuration()).String(), name)
		require.True(t, s.server(0).Leader(), name)
	}
}

// A new server has CatchUpRounds election timeouts to respond, whatever timers earlier changes have left behind.
func TestEachChangeGetsItsWholeGracePeriod(t *testing.T) {
	s := play(t, raft.Config{Servers: 5, Voters: nodes(0, 1, 2), CatchUpRounds: 3,
		ElectionMin: time.Second, ElectionMax: 2 * time.Second, Heartbeat: 500 * ms})
	s.elect(0, 1, 2, 3)
	s.run(4 * hop)
	s.change(0, 0, 1, 2, 3)
	s.run(3 * time.Second)
	s.change(0, 0, 1, 2, 3, 4) // n4 cannot be reached
	s.run(6*time.Second - hop)
	require.Equal(t, []sim.Message{raft.ChangeReply{ID: 1, Status: kv.OK, Leader: sim.Nobody}}, s.replies.others)
	s.run(3 * hop)
	status, _ := s.reply()
	require.Equal(t, kv.Unavailable, status)
}

// The wait for a transfer neither counts against a server that has caught up, nor extends the time of a silent one.
func TestFailedTransferDoesNotDecideACatchUp(t *testing.T) {
	for want, connected := range map[kv.Status][]sim.NodeID{kv.OK: nodes(0, 2, 3), kv.Unavailable: nodes(0, 2)} {
		s := play(t, raft.Config{Servers: 4, Voters: nodes(0, 1, 2), CatchUpRounds: 1,
			ElectionMin: time.Second, ElectionMax: 2 * time.Second, Heartbeat: 100 * ms})
		s.elect(0, 1, 2)
		s.run(4 * hop)
		s.together(connected...)
		s.change(0, 0, 1, 2, 3)
		s.say(4, 0, raft.TransferRequest{To: 1})
		s.run(2*time.Second + hop)
		require.Empty(t, s.violated())
		require.Contains(t, s.replies.others, raft.ChangeReply{ID: 1, Status: want, Leader: sim.Nobody})
	}
}

// Only a duplicate may go unanswered. Neither request can finish, since n3 and n2 cannot be reached.
func TestOtherRequestsAreRefusedWhileOneIsPending(t *testing.T) {
	const asker, other = 4, 1
	change := raft.ChangeRequest{ID: 7, Voters: nodes(0, 1, 2, 3)}
	transfer := raft.TransferRequest{ID: 7, To: 2}
	changeRefused := func(id uint64) sim.Message {
		return raft.ChangeReply{ID: id, Status: kv.Unavailable, Leader: sim.Nobody}
	}
	transferRefused := func(id uint64) sim.Message {
		return raft.TransferReply{ID: id, Status: kv.Unavailable, Leader: sim.Nobody}
	}
	for name, c := range map[string]struct {
		pending        sim.Message
		from           sim.NodeID
		request, reply sim.Message
	}{
		"change, other sender":   {change, other, change, changeRefused(7)},
		"change, other ID":       {change, asker, raft.ChangeRequest{ID: 8, Voters: change.Voters}, changeRefused(8)},
		"change, other voters":   {change, asker, raft.ChangeRequest{ID: 7, Voters: nodes(0, 1)}, changeRefused(7)},
		"transfer, other sender": {transfer, other, transfer, transferRefused(7)},
		"transfer, other ID":     {transfer, asker, raft.TransferRequest{ID: 8, To: 2}, transferRefused(8)},
		"transfer, other target": {transfer, asker, raft.TransferRequest{ID: 7, To: 1}, transferRefused(7)},
	} {
		t.Run(name, func(t *testing.T) {
			s := play(t, raft.Config{Servers: 4, Voters: nodes(0, 1, 2)})
			s.elect(0, 1)
			s.run(4 * hop)
			s.say(asker, 0, c.pending)
			reply := latestSent[sim.Message](s)
			s.say(c.from, 0, c.request)
			require.Equal(t, c.reply, reply(0, c.from))
		})
	}
}

// The first round takes longer than an election timeout, and a second one would be fast (§4.2.1).
func TestChangeIsRefusedIfItsLastRoundIsSlow(t *testing.T) {
	for rounds, want := range map[int]kv.Status{1: kv.Unavailable, 2: kv.OK} {
		s := play(t, raft.Config{Servers: 4, Voters: nodes(0, 1, 2), CatchUpRounds: rounds,
			ElectionMin: time.Second, ElectionMax: 2 * time.Second, Heartbeat: 100 * ms})
		s.elect(0, 1, 2)
		s.run(4 * hop)
		s.change(0, 0, 1, 2, 3)
		s.run(time.Second)
		s.together()
		s.run(500 * ms)
		require.Equal(t, []sim.Message{raft.ChangeReply{ID: 1, Status: want, Leader: sim.Nobody}}, s.replies.others)
	}
}

func TestRemovedServerCampaignsUntilItsRemovalCommits(t *testing.T) {
	entries := []raft.Entry{{Term: 1}, {Term: 1, Data: raft.Configuration{Voters: nodes(1, 2)}}, {Term: 1}}
	for commit, want := range map[raft.Index]raft.Role{1: raft.Candidate, 2: raft.Follower, 3: raft.Follower} {
		s := start(t, raft.Config{})
		s.settle(1, raft.AppendEntries{Term: 1, Entries: entries, Commit: commit})
		s.stand()
		require.Equal(t, want, s.p.Role(), "with the commit index %d", commit)
	}
}
