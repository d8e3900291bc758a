package raft_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/models/fault"
	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

const exclusiveLease = "leases are exclusive within the drift bound"

var leasing = raft.Config{Servers: 3, CheckQuorum: true, Reads: raft.ReadLease,
	ElectionMin: time.Second, ElectionMax: 2 * time.Second, Heartbeat: 100 * ms}

// playLeases creates a stage that checks the lease invariant. Only the first leader may come from stage.elect, whose
// forged TimeoutNow overrides a lease.
func playLeases(t *testing.T, cfg raft.Config) *stage {
	return play(t, cfg, func(c *sim.Config) { c.Properties = raft.Properties(cfg) })
}

// latestSent records the latest message of type M on each link, so that a schedule can deliver it late.
func latestSent[M sim.Message](s *stage) func(from, to sim.NodeID) M {
	latest := map[[2]sim.NodeID]M{}
	s.w.Observe(sim.ObserverFunc(func(e *sim.Event) {
		if m, ok := e.Value.(M); ok && e.Kind == sim.Send {
			latest[[2]sim.NodeID{e.From, e.To}] = m
		}
	}))
	return func(from, to sim.NodeID) M {
		require.Contains(s.t, latest, [2]sim.NodeID{from, to})
		return latest[[2]sim.NodeID{from, to}]
	}
}

// awaitRole advances time until a server has a role.
func (s *stage) awaitRole(id sim.NodeID, role raft.Role) {
	for i := 0; i < 1000 && s.server(id).Role() != role; i++ {
		s.run(hop)
	}
	require.Equal(s.t, role, s.server(id).Role())
}

// campaignDuringLease makes n2 ask for the vote of n1, which has just renewed the lease of n0, and has then learned the
// term of n2 from a reply.
func campaignDuringLease(s *stage) {
	request := latestSent[raft.RequestVote](s)
	s.together(0)
	s.awaitRole(1, raft.Candidate)
	delayed := request(1, 2)
	s.elect(0, 1, 2)
	s.put(0, "old")
	s.run(4 * hop)
	s.together(0, 1)
	s.awaitRole(2, raft.Candidate)
	s.together(1, 2)
	s.say(1, 2, delayed)
	s.run(hop)
	require.Equal(s.t, s.server(2).Term(), s.server(1).Term(), "the refusal tells n1 the new term")
	s.say(2, 1, request(2, 1))
	s.run(3 * hop)
}

func TestLeaseSurvivesATermLearnedFromAReply(t *testing.T) {
	s := playLeases(t, leasing)
	campaignDuringLease(s)
	require.False(t, s.server(2).Leader())
	s.run(10 * time.Second)
	require.Empty(t, s.violated())
	require.Contains(t, nodes(1, 2), leaderOf(s.w.View(), 3), "the refusal ends with the lease")

	cfg := leasing
	cfg.Bug = raft.VoteDuringLease
	s = playLeases(t, cfg)
	campaignDuringLease(s)
	require.Equal(t, exclusiveLease, s.violated())

	s = play(t, cfg) // without the invariant, a client sees the effect
	campaignDuringLease(s)
	put := s.put(2, "new")
	s.run(4 * hop)
	written, ok := s.answer(put)
	require.True(t, ok && written.Status == kv.OK)
	get := s.get(0)
	s.run(hop)
	read, _ := s.answer(get)
	require.Equal(t, "old", read.Result.Value)
}

func TestLeaseSurvivesATermLearnedFromAPreVote(t *testing.T) {
	for bug, violated := range map[raft.Bug]string{"": "", raft.VoteDuringLease: exclusiveLease} {
		cfg := leasing
		cfg.PreVote = true
		cfg.ElectionMax = 1100 * ms
		cfg.Bug = bug
		s := playLeases(t, cfg)
		request := latestSent[raft.RequestVote](s)
		reply := latestSent[raft.RequestVoteReply](s)
		s.elect(0, 1, 2)
		s.run(500 * ms)
		s.together(0)
		s.awaitRole(1, raft.PreCandidate)
		s.awaitRole(2, raft.PreCandidate)
		s.act(sim.Heal{Name: "n2"})
		s.say(2, 1, request(2, 1)) // n1 grants the pre-vote, and its reply is delayed
		s.together(0, 1)
		s.run(150 * ms) // n1 follows n0 again, and renews its lease
		s.together(1, 2)
		require.NoError(t, s.w.Inject(1, 2, reply(1, 2)))
		s.act(sim.Cut{Name: "late", From: nodes(2), To: nodes(1), OneWay: true})
		s.run(3 * hop)
		s.act(sim.Heal{Name: "late"})
		s.say(1, 2, request(1, 2)) // the refusal of this old pre-vote tells n1 the new term
		s.run(hop)
		s.say(2, 1, request(2, 1))
		s.run(3 * hop)
		require.Equal(t, violated, s.violated())
	}
}

// A follower that restarts has forgotten when it last renewed the lease.
func TestLeaseSurvivesTheRestartOfAFollower(t *testing.T) {
	s := playLeases(t, leasing)
	request := latestSent[raft.RequestVote](s)
	s.elect(0, 1, 2)
	s.run(4 * hop)
	s.together(0, 1)
	s.awaitRole(2, raft.Candidate)
	s.together(1, 2)
	s.run(hop)
	s.crash(1)
	s.recover(1)
	s.say(2, 1, request(2, 1))
	s.run(3 * hop)
	require.Empty(t, s.violated())
	require.False(t, s.server(2).Leader())
}

// Outside its assumptions, a lease can overlap with the next leader although the protocol is correct.
func TestLeaseInvariantNeedsItsAssumptions(t *testing.T) {
	for name, script := range map[string]func(*stage){
		"the leader's clock is slow": func(s *stage) {
			s.together(1, 2)
			s.act(sim.Drift{Node: 0, PPM: -sim.MaxDrift})
			s.run(1300 * ms)
		},
		"the followers' clocks jump": func(s *stage) {
			s.together(1, 2)
			s.run(hop)
			for _, id := range nodes(1, 2, 2) { // the first two timeouts split the vote
				s.act(sim.StepClock{Node: id, By: 2 * time.Second})
				s.run(3 * hop)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := leasing
			cfg.ElectionMax = 1200 * ms
			s := playLeases(t, cfg)
			s.elect(0, 1, 2)
			s.run(time.Second)
			script(s)
			_, isLeased := s.server(0).Reading(s.w.View().Local(0))
			require.True(t, isLeased)
			require.Contains(t, nodes(1, 2), leaderOf(s.w.View(), 3))
			require.Empty(t, s.violated())
		})
	}
}

func TestLeaseInvariantHoldsForClocksAtTheBound(t *testing.T) {
	for bug, violated := range map[raft.Bug]string{"": "", raft.LeaseWithoutMargin: exclusiveLease} {
		cfg := leasing
		cfg.ElectionMax = 1200 * ms
		cfg.DriftBound = 200_000
		cfg.Bug = bug
		s := playLeases(t, cfg)
		s.elect(0, 1, 2)
		s.run(time.Second)
		s.together(1, 2)
		s.act(sim.Drift{Node: 0, PPM: -200_000})
		s.act(sim.Drift{Node: 1, PPM: 200_000})
		s.act(sim.Drift{Node: 2, PPM: 200_000})
		s.run(5 * time.Second)
		require.Equal(t, violated, s.violated())
	}
}

func TestLeaseInvariantAllowsPausesTransfersAndRemovals(t *testing.T) {
	for name, script := range map[string]func(*stage){
		"pause":   func(s *stage) { s.act(sim.Pause{Node: 0}) },
		"removal": func(s *stage) { s.change(0, 1, 2) },
		"transfer": func(s *stage) {
			s.act(sim.Cut{From: nodes(1, 2), To: nodes(0), OneWay: true}) // n0 never learns of its successor
			s.say(3, 0, raft.TransferRequest{To: 1})
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := playLeases(t, leasing)
			s.elect(0, 1, 2)
			s.run(time.Second)
			script(s)
			s.run(10 * time.Second)
			require.Contains(t, nodes(1, 2), leaderOf(s.w.View(), 3))
			require.Empty(t, s.violated())
		})
	}
}

func TestLeasesOfDifferentGroupsAreIndependent(t *testing.T) {
	cfg := leasing
	cfg.Servers = 6
	s := play(t, cfg, func(c *sim.Config) {
		c.Nodes = 6
		c.Properties = raft.Properties(cfg)
		c.New = func(id sim.NodeID) sim.Process {
			group := cfg
			first := id / 3 * 3
			group.Voters = nodes(first, first+1, first+2)
			p, err := raft.New(group)
			require.NoError(t, err)
			return p
		}
	})
	s.together(0, 1, 2) // the terms of the other group rise
	s.run(10 * time.Second)
	s.together()
	s.run(10 * time.Second)
	require.Greater(t, leaderOf(s.w.View(), 6), sim.NodeID(2))
	require.Empty(t, s.violated())
}

// With a drift bound of 20 %, a lease lasts 0.8/1.2 of ElectionMin.
func TestLongLeaseEndsOnTime(t *testing.T) {
	s := play(t, raft.Config{Servers: 3, CheckQuorum: true, Reads: raft.ReadLease, DriftBound: 200_000, ElectionMin: 12 * time.Hour})
	s.elect(0, 1, 2)
	s.run(time.Second)
	for age, want := range map[time.Duration]bool{8*time.Hour - time.Minute: true, 8 * time.Hour: false} {
		_, isLeased := s.server(0).Reading(sim.Local(s.w.Now().Add(age)))
		require.Equal(t, want, isLeased, "after %v", age)
	}
}

// overrideLease elects n1 with a forged TimeoutNow while n0 holds its lease.
func overrideLease(s *stage) {
	s.say(0, 0, raft.TimeoutNow{})
	s.run(6 * hop)
	s.together(1, 2)
	s.say(1, 1, raft.TimeoutNow{Term: 1})
	s.run(6 * hop)
}

type (
	embeddingServer struct{ *raft.Process }
	layeredServer   struct{ sim.Process }
)

func (l layeredServer) LowerLayer() sim.Process { return l.Process }

func TestLeaseInvariantSeesServersInsideOtherProcesses(t *testing.T) {
	for name, enclose := range map[string]func(*raft.Process) sim.Process{
		"plain":    func(p *raft.Process) sim.Process { return p },
		"embedded": func(p *raft.Process) sim.Process { return embeddingServer{p} },
		"layered":  func(p *raft.Process) sim.Process { return layeredServer{p} },
	} {
		s := play(t, leasing, func(c *sim.Config) {
			c.Nodes = leasing.Servers
			c.Properties = raft.Properties(leasing)
			servers := c.New
			c.New = func(id sim.NodeID) sim.Process { return enclose(servers(id).(*raft.Process)) }
		})
		overrideLease(s)
		assert.Equal(t, exclusiveLease, s.violated(), name)
	}
}

func TestLeaseInvariantEndsWhenAServerLosesDataOrLies(t *testing.T) {
	const client = 3
	for name, c := range map[string]struct {
		faults   []sim.Action
		violated string
	}{
		"a server restarts":       {[]sim.Action{sim.Crash{Node: 2}, sim.Recover{Node: 2}}, exclusiveLease},
		"a server loses its disk": {[]sim.Action{sim.Backup{Node: 2}, sim.OldDisk{Node: 2}, sim.Recover{Node: 2}}, ""},
		"a server has lied":       {[]sim.Action{sim.Lie{Name: "lie", Node: 2, How: "liar"}, sim.Heal{}}, ""},
		"a client loses its disk": {[]sim.Action{sim.Backup{Node: client}, sim.OldDisk{Node: client}}, exclusiveLease},
		"a client lies":           {[]sim.Action{sim.Lie{Name: "lie", Node: client, How: "liar"}}, exclusiveLease},
	} {
		s := play(t, leasing, func(c *sim.Config) {
			c.Properties = raft.Properties(leasing)
			c.Liars = map[string]sim.Liar{"liar": fault.Honest{}}
		})
		for _, f := range c.faults {
			s.act(f)
		}
		overrideLease(s)
		_, isLeased := s.server(0).Reading(s.w.View().Local(0))
		require.True(t, isLeased && s.server(1).Leader(), name)
		require.Equal(t, c.violated, s.violated(), name)
	}
}
