package raft

import (
	"math/rand/v2"
	"reflect"
	"time"

	"github.com/hashicorp/raft"

	"lightcone/models/clock"
	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/models/network"
	"lightcone/sim"
	"lightcone/sim/clustertest"
)

// settings holds what varies from seed to seed.
type settings struct {
	tick                      time.Duration // the heartbeat timeout, and the unit of most other times
	voters, nonvoters, spares int           // at bootstrap; spares are not in the configuration
	config                    raft.Config
	preVote, batchChannel     bool
	batchFSM, logCache        bool
	fastPath                  bool // heartbeats bypass the main loop, as they do by default
	inFlight, pool            int
	rpcTimeout, fsmDelay      time.Duration
	restore                   bool // the run starts by restoring a backup
	minority                  bool // a minority stays down after the faults
}

// The phases and limits of a run, in ticks.
const (
	restoreTicks  = 10 // before the faults, if the run restores a backup
	faultTicks    = 50 // faults and random calls
	localTicks    = 20 // the limit for a call that needs no other server
	stepDownTicks = 12 // the limit for a leader without a quorum
)

func pick[T any](choices ...T) T { return choices[rand.N(len(choices))] }

func chance(p float64) bool { return rand.Float64() < p }

func randomSettings() settings {
	s := settings{
		tick:   pick[time.Duration](200, 500, 1000) * time.Millisecond,
		voters: pick(1, 2, 3, 3, 3, 3, 4, 5), nonvoters: pick(0, 0, 1, 2),
		preVote: chance(0.5), batchChannel: chance(0.5), batchFSM: chance(0.5), logCache: chance(0.3), fastPath: chance(0.7),
		inFlight: pick(1, 2, 2, 10), pool: pick(1, 3, 3), restore: chance(0.1), minority: chance(0.5),
	}
	s.nonvoters = min(s.nonvoters, maxServers-s.voters)
	s.spares = max(3-s.voters-s.nonvoters, 0)
	s.rpcTimeout = s.ticks(pick(1.0, 3, 10))
	s.fsmDelay = s.ticks(pick(0, 0.05, 0.5))
	s.config = *raft.DefaultConfig()
	c := &s.config
	c.HeartbeatTimeout, c.ElectionTimeout = s.tick, s.ticks(pick(1.0, 1, 2))
	c.LeaderLeaseTimeout, c.CommitTimeout = s.ticks(pick(0.5, 1)), s.ticks(pick(0.25, 1))
	c.SnapshotInterval, c.SnapshotThreshold = s.ticks(pick(0.5, 3, 100)), pick[uint64](1, 8, 64)
	c.TrailingLogs, c.MaxAppendEntries = pick[uint64](0, 2, 16, 10240), pick(1, 4, 64)
	c.ShutdownOnRemove, c.LogLevel = chance(0.5), "INFO"
	setField(c, "PreVoteDisabled", !s.preVote)
	setField(c, "BatchApplyCh", s.batchChannel)
	return s
}

func (s *settings) ticks(n float64) time.Duration { return time.Duration(n * float64(s.tick)) }

// faultsStart and faultsEnd bound the phase of faults and random calls, in true time.
func (s *settings) faultsStart() sim.Time {
	if s.restore {
		return sim.Time(s.ticks(restoreTicks))
	}
	return 0
}

func (s *settings) faultsEnd() sim.Time { return s.faultsStart() + sim.Time(s.ticks(faultTicks)) }

// recoveryLimit is how long a healed cluster may take to do anything. The library backs off for up to 10 s, whatever
// its timeouts are.
func (s *settings) recoveryLimit() time.Duration { return 30*time.Second + s.ticks(40) }

// environment samples the network, disks, clocks, scheduling and faults. The cluster must have only its servers so far.
func (s *settings) environment(c *clustertest.Cluster) {
	c.Network = network.Latency{Law: dist.Exponential{Mean: float64(s.ticks(pick(0.002, 0.01, 0.04)))}}
	c.Disk = sim.LatentDisk{Min: s.ticks(0.001), Max: s.ticks(pick(0.003, 0.01))}
	c.Stall = s.ticks(pick(0, 0.01, 0.1))
	c.Clock = func(_ sim.NodeID, r *sim.Rand) sim.Clock {
		return clock.Drift{Offset: r.Duration(0, time.Minute), By: clock.PPB(r.IntN(2001)-1000) * clock.PPM}
	}
	faults := fault.Chaos(s.ticks(faultTicks), c.Servers())
	if chance(0.6) {
		faults.Laws = append(faults.Laws, fault.Partitions{
			Shapes: []fault.Shape{fault.Halves, fault.Split, fault.One, fault.OneWay, fault.Bridge},
			Up:     dist.Exponential{Mean: float64(s.ticks(pick(3.0, 10)))},
			Down:   dist.Exponential{Mean: float64(s.ticks(pick(3.0, 25)))},
		})
	}
	faults.From, faults.Until = s.faultsStart(), s.faultsEnd()
	c.Faults, c.Actions = []sim.Fault{faults}, []sim.Action{fault.ByRole{}}
	if chance(0.5) {
		c.Faults = append(c.Faults, s.leaderFaults())
	}
}

// leaderFaults returns faults that hit whichever server is the leader, for about as long as an election takes.
func (s *settings) leaderFaults() sim.Schedule {
	var schedule sim.Schedule
	text := pick("pause leader", "pause leader", "crash leader")
	for at := s.faultsStart() + sim.Time(s.ticks(5)); at < s.faultsEnd(); at += sim.Time(s.ticks(5) + rand.N(s.ticks(5))) {
		schedule = append(schedule, sim.At{Time: at, Action: fault.ByRole{Text: text, For: s.tick + rand.N(s.ticks(4)), Until: s.faultsEnd()}})
	}
	return schedule
}

// setField sets a field of the struct that p points to, unless this version of the library lacks the field.
func setField(p any, name string, value any) {
	if f := reflect.ValueOf(p).Elem().FieldByName(name); f.IsValid() {
		f.Set(reflect.ValueOf(value).Convert(f.Type()))
	}
}
