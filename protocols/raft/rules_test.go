package raft_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/consensus"
	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// This file has schedules for rules that have no planted bug, and whose absence random runs seldom show.

// A server whose log was cut must not count the old, longer log as its durable copy once it leads.
func TestTruncationLowersTheDurableIndex(t *testing.T) {
	const write = 3 * hop
	s := play(t, raft.Config{Servers: 3}, func(c *sim.Config) { c.Disk = sim.LatentDisk{Min: write, Max: write} })
	elect := func(id sim.NodeID) {
		s.stand(id)
		s.run(time.Second)
		require.True(t, s.server(id).Leader())
	}
	elect(0)
	s.together(1, 2)
	for range 5 {
		s.put(0, "overwritten")
	}
	elect(1)
	s.together()
	s.run(3 * time.Second)
	s.together(0, 1)
	elect(0)
	s.act(sim.SlowDisk{Node: 0, Factor: 100})
	id := s.put(0, "new")
	s.run(time.Second)
	_, isAcknowledged := s.answer(id)
	require.Empty(t, s.violated())
	require.False(t, isAcknowledged, "only n1 has the entry on disk")
}

// An acknowledgment from an earlier term says nothing about the present log.
func TestOldAcknowledgmentCommitsNothing(t *testing.T) {
	s := play(t, raft.Config{Servers: 5})
	reply := latestSent[raft.AppendEntriesReply](s)
	s.elect(0, 1, 2, 3, 4)
	s.run(4 * hop)
	s.together(0, 1)
	s.put(0, "overwritten")
	s.put(0, "overwritten")
	s.put(0, "overwritten")
	s.run(4 * hop)
	late := reply(1, 0)
	s.elect(2, 3, 4)
	s.together(0, 2, 3, 4)
	s.run(3 * time.Second)
	s.elect(0, 2, 3)
	s.run(4 * hop)
	s.together(0, 2)
	id := s.put(0, "new")
	s.run(4 * hop)
	require.Equal(t, s.server(0).Last(), late.Index, "the old reply names the new entry's index")
	s.together(0, 1)
	s.say(1, 0, late)
	s.together(0)
	s.run(4 * hop)
	_, isAcknowledged := s.answer(id)
	require.Empty(t, s.violated())
	require.False(t, isAcknowledged, "only two of five servers have the entry")
}

func TestAcknowledgmentBeyondTheLogIsIgnored(t *testing.T) {
	for _, lie := range []sim.Message{
		raft.AppendEntriesReply{Term: 1, Success: true, Index: 100},
		raft.InstallSnapshotReply{Term: 1, Done: true, Index: 100},
	} {
		s := play(t, raft.Config{Servers: 3})
		s.elect(0, 1, 2)
		s.run(4 * hop)
		s.say(1, 0, lie)
		require.Empty(t, s.violated())
		_, match, _ := s.server(0).FollowerIndexes(1)
		require.Equal(t, uint64(1), match)
	}
}

// A server that restarts at the instant at which a write completes gets that write's notification.
func TestWriteOfAnEarlierIncarnationIsIgnored(t *testing.T) {
	s := play(t, raft.Config{Servers: 3})
	require.NoError(t, s.w.Inject(0, 0, raft.TimeoutNow{}))
	for s.server(0).Role() != raft.Candidate {
		require.True(t, s.w.Step()) // one event at a time, so that the notification stays in flight
	}
	s.crash(0)
	s.recover(0)
	s.run(hop)
	require.NoError(t, s.w.Err())
}

// With CheckQuorum, a leader steps down within two election timeouts of losing its majority, and only then (§6.2).
func TestLeaderStepsDownOnlyWithoutAQuorum(t *testing.T) {
	for _, c := range []struct {
		checkQuorum bool
		connected   []sim.NodeID
		leads       bool
	}{
		{true, nodes(0, 1), false},
		{true, nodes(0, 1, 2), true},
		{false, nodes(0, 1), true},
	} {
		cfg := brisk(5)
		cfg.CheckQuorum = c.checkQuorum
		s := play(t, cfg)
		s.elect(0, 1, 2, 3, 4)
		s.together(c.connected...)
		s.run(2*cfg.ElectionMax + 2*hop)
		require.Equal(t, c.leads, s.server(0).Leader(), "%+v", c)
	}
}

// timedDisk takes the time that a function gives for each write, and loses the writes in flight at a crash.
type timedDisk func(id sim.NodeID, key string) time.Duration

func (d timedDisk) Latency(_ sim.Time, id sim.NodeID, key string, _ any, _ *sim.Rand) time.Duration {
	return d(id, key)
}

func (timedDisk) Fate(sim.NodeID, string, any, *sim.Rand) sim.WriteFate { return sim.WriteGone }

// A snapshot in the first message of a term causes two writes: the term, and then the checkpoint.
func TestSnapshotIsStableOnlyWithItsCheckpoint(t *testing.T) {
	slowCheckpoints := timedDisk(func(_ sim.NodeID, key string) time.Duration {
		if strings.HasPrefix(key, "checkpoint") {
			return 100 * ms
		}
		return ms
	})
	s := play(t, raft.Config{Servers: 3}, func(c *sim.Config) { c.Disk = slowCheckpoints })
	config := raft.Configuration{Voters: nodes(0, 1, 2)}
	s.say(0, 2, raft.InstallSnapshot{Term: 1, Index: 50, At: 1, Config: config, Data: kv.NewStore(0).Encode(), Done: true})
	s.run(99 * ms)
	require.Zero(t, s.server(2).Stable())
	s.run(2 * ms)
	require.Equal(t, raft.Index(50), s.server(2).Stable())
}

// The follower's writes take longer than an election timeout, so the leader takes it for dead during its first snapshot.
func TestSlowFollowerGetsPastTheSnapshots(t *testing.T) {
	cfg := brisk(3)
	cfg.SnapshotEvery = 20
	cfg.SnapshotKeep = 16
	slowFollower := timedDisk(func(id sim.NodeID, _ string) time.Duration {
		if id == 2 {
			return 400 * ms
		}
		return 0
	})
	s := play(t, cfg, func(c *sim.Config) { c.Disk = slowFollower })
	installed := 0
	s.w.Observe(sim.ObserverFunc(func(e *sim.Event) {
		if _, ok := e.Value.(raft.SnapshotInstalled); ok {
			installed++
		}
	}))
	write := func(d time.Duration) {
		for range d / hop {
			s.put(0, "v")
		}
	}
	s.elect(0, 1)
	write(time.Second)
	s.together()
	write(5 * time.Second)
	require.True(t, s.server(0).Leader())
	require.Contains(t, []int{1, 2}, installed)
	require.InDelta(t, uint64(s.server(0).Last()), uint64(s.server(2).Last()), float64(time.Second/hop))
}

// With a snapshot after every entry, no step ends with a committed entry in the log.
func TestCommitCountsDespiteASnapshot(t *testing.T) {
	s := play(t, raft.Config{Servers: 3, SnapshotEvery: 1}, func(c *sim.Config) {
		c.Properties = append(c.Properties, consensus.Coverage(3)[0]) // a second leader commits
	})
	for _, leader := range nodes(0, 1) {
		s.elect(leader, 0, 1, 2)
		s.run(4 * hop)
		require.True(t, consensus.Serving(s.w.View(), 3))
	}
	for _, p := range s.w.Result().Properties {
		require.Equal(t, sim.Pass, p.Verdict, p.Name)
	}
}

func TestProgressNeedsAVoterThatReachesAMajority(t *testing.T) {
	s := play(t, raft.Config{Servers: 5, Voters: nodes(0, 1, 2), Learners: nodes(3)})
	for hub := range sim.NodeID(5) {
		star := func(a, b sim.NodeID) bool { return a == b || a == hub || b == hub }
		require.Equal(t, hub <= 2, consensus.Enough(s.w.View(), 5, star), "all links lead to %v", hub)
	}
}

// Only the removed leader has the latest entry, so only that server can win. It campaigns until it knows that its
// removal is committed (§4.2.2).
func TestProgressCountsAServerUntilItsRemovalCommits(t *testing.T) {
	s := play(t, raft.Config{Servers: 2})
	s.elect(0, 1)
	s.run(4 * hop)
	s.together(0)
	s.change(0, 1)
	s.run(4 * hop)
	s.crash(0)
	s.recover(0)
	require.True(t, consensus.Enough(s.w.View(), 2, func(a, b sim.NodeID) bool { return true }))

	s.elect(0, 1)
	s.run(time.Second)
	require.Equal(t, raft.Index(3), s.server(0).Committed())
	onlyFromRemoved := func(a, _ sim.NodeID) bool { return a == 0 }
	require.False(t, consensus.Enough(s.w.View(), 2, onlyFromRemoved))
}

// The log of n0 ends with a snapshot of two entries of term 2. n1 knows of no commit, as after a restart.
func TestProgressComparesASnapshotAsAnElectionDoes(t *testing.T) {
	for name, c := range map[string]struct {
		terms   []raft.Term // of n1
		winners []sim.NodeID
	}{
		"shorter":                    {[]raft.Term{2}, nodes(0)},
		"equal":                      {[]raft.Term{2, 2}, nodes(0, 1)},
		"longer":                     {[]raft.Term{2, 2, 2}, nodes(1)},
		"longer, of an earlier term": {[]raft.Term{1, 1, 1}, nodes(0)},
	} {
		s := play(t, raft.Config{Servers: 3, SnapshotEvery: 2}, func(c *sim.Config) { c.Properties = nil }) // no leader sent these logs
		s.say(2, 0, raft.AppendEntries{Term: 2, Entries: formatEntries(2, 2), Commit: 2})
		s.say(2, 1, raft.AppendEntries{Term: 2, Entries: formatEntries(c.terms...)})
		require.Equal(t, raft.Index(3), s.server(0).First())
		var winners []sim.NodeID
		for _, candidate := range nodes(0, 1) {
			if consensus.Enough(s.w.View(), 3, func(a, b sim.NodeID) bool { return a == candidate && b != 2 }) {
				winners = append(winners, candidate)
			}
		}
		require.Equal(t, c.winners, winners, name)
	}
}
