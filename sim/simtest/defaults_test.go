package simtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/models/network"
	"lightcone/sim"
	"lightcone/sim/property"
)

// These tests are about bugs that a hunt finds without any option, and about their correct counterparts.

func TestHuntFindsAMissingBarrierWithoutADisk(t *testing.T) {
	long.Only(t, "takes thousands of runs")
	withoutDisk := func(barrier bool) sim.Config {
		cfg := repeatedSave(barrier)
		cfg.Disk = nil
		return cfg
	}
	require.True(t, someSeedFails(t, 50*seedsToFail, withoutDisk(false), HuntOptions{}))
	require.False(t, someSeedFails(t, seedsToPass(), withoutDisk(false), HuntOptions{NoSlowWrites: true}))
	require.False(t, someSeedFails(t, 10*seedsToPass(), withoutDisk(true), HuntOptions{}))

	partialSynchrony := HuntOptions{MaxDelay: time.Millisecond, Stabilizes: true}
	require.True(t, someSeedFails(t, 50*seedsToFail, withoutDisk(false), partialSynchrony))
	require.False(t, someSeedFails(t, 10*seedsToPass(), withoutDisk(true), partialSynchrony))
}

// Each node stores when its lease ends, and trusts that reading after a restart.
func TestHuntFindsALeaseThatIsStoredAcrossAReboot(t *testing.T) {
	const term = 20 * time.Millisecond
	cfg := probeConfig(1, probeNode{
		init: func(p *probeNode, env *sim.Env) {
			if end, ok := env.Recall("end"); ok {
				p.bad = end.(sim.Local).Sub(env.Now()) > term
			}
			probeTick(p, env)
		},
		timeout: func(p *probeNode, env *sim.Env, _ any) {
			env.Persist("end", env.Now()+sim.Local(term))
			probeTick(p, env)
		},
	}, probeSound())
	require.True(t, someSeedFails(t, seedsToFail, cfg, HuntOptions{BoundedClocks: true}))
	require.False(t, someSeedFails(t, seedsToPass(), cfg, HuntOptions{BoundedClocks: true, NoReboots: true}))
}

// ranked is hierarchical consensus, in which node i decides in round i (Cachin, Guerraoui and Rodrigues, Introduction to
// Reliable and Secure Distributed Programming, chapter 5). It is uniform only if a node tells the others before it decides.
type ranked struct {
	isUniform bool
	value     int
	from      sim.NodeID
	isDecided bool
}

func (n *ranked) decision() (int, bool) { return n.value, n.isDecided }

func (n *ranked) Init(env *sim.Env) {
	n.value = 100 + int(env.ID())
	n.from = sim.Nobody
	env.After(time.Duration(env.ID()+1)*100*time.Millisecond, nil)
}

func (n *ranked) Timeout(env *sim.Env, _ any) {
	n.isDecided = !n.isUniform
	env.Broadcast(n.value)
	n.isDecided = true
}

func (n *ranked) Receive(_ *sim.Env, from sim.NodeID, m sim.Message) {
	if !n.isDecided && from > n.from {
		n.value = m.(int)
		n.from = from
	}
}

func TestDecisionBeforeACrashCounts(t *testing.T) {
	consensus := func(isUniform bool) sim.Config {
		return sim.Config{
			Nodes:      3,
			New:        func(sim.NodeID) sim.Process { return &ranked{isUniform: isUniform} },
			Properties: []sim.Property{property.DecisionsAgree((*ranked).decision)},
		}
	}
	synchronous := HuntOptions{ReliableLinks: true, NoRestarts: true, BoundedClocks: true, MaxDelay: 10 * time.Millisecond}
	require.True(t, someSeedFails(t, 5*seedsToFail, consensus(false), synchronous))
	require.False(t, someSeedFails(t, seedsToFail, consensus(true), synchronous))
}

// Each node decides its own ID, but returns to 0 before its handler ends. Only a crash point shows the conflict.
func TestSummaryFollowsAPropertyThatFailsAtACrashPoint(t *testing.T) {
	cfg := probeConfig(2, probeNode{
		init: func(_ *probeNode, env *sim.Env) { env.After(time.Duration(env.ID()+1)*time.Millisecond, nil) },
		timeout: func(p *probeNode, env *sim.Env, _ any) {
			p.count = int(env.ID())
			p.bad = true
			env.Broadcast(1)
			env.Broadcast(2)
			p.count = 0
		},
		receive: func(*probeNode, *sim.Env, sim.NodeID, sim.Message) {},
	}, property.DecisionsAgree(func(p *probeNode) (int, bool) { return p.count, p.bad }))
	require.Contains(t, quickHunt(cfg, HuntOptions{}), "bad false→true")
}

// A handler goes on after its crash point, and counts a round that it has not written.
func TestRoundOfAnInterruptedHandlerDoesNotCount(t *testing.T) {
	cfg := probeConfig(2, probeNode{
		init: func(p *probeNode, env *sim.Env) {
			if round, ok := env.Recall("round"); ok {
				p.count = round.(int)
			}
			probeTick(p, env)
		},
		timeout: func(p *probeNode, env *sim.Env, tag any) {
			p.count++
			env.Persist("round", p.count)
			probeBeat(p, env, tag)
		},
	}, property.PromisesKept(func(p *probeNode) (uint64, int) { return uint64(p.count), 0 }))
	require.False(t, someSeedFails(t, seedsToPass(), cfg, HuntOptions{}))
}

// n0 sends two types of messages in turn, so holding one type would reorder them.
func TestHuntKeepsTheOrderOfAConfiguration(t *testing.T) {
	cfg := probeConfig(2, probeNode{
		init: probeTick,
		timeout: func(p *probeNode, env *sim.Env, _ any) {
			if env.ID() == 0 {
				p.count += 2
				env.Persist("count", p.count)
				env.Send(1, p.count-1)
				env.Send(1, uint(p.count))
				probeTick(p, env)
			}
		},
		receive: func(p *probeNode, _ *sim.Env, _ sim.NodeID, m sim.Message) {
			number, isOdd := m.(int)
			if !isOdd {
				number = int(m.(uint))
			}
			p.bad = number < p.count
			p.count = number
		},
	}, probeSound())
	o := HuntOptions{NoCrashes: true, NoDuplicates: true}
	require.True(t, someSeedFails(t, seedsToFail, cfg, o))

	byField := cfg
	byField.FIFO = true
	require.False(t, someSeedFails(t, seedsToPass(), byField, o))

	byNetwork := cfg
	byNetwork.Network = &network.FIFO{Inner: network.LAN()}
	require.False(t, someSeedFails(t, seedsToPass(), byNetwork, o))
}

// The node waits until its wall clock has caught up, which takes for ever after the test's own step.
func TestOwnStepOfAWallClockOutlastsTheFaults(t *testing.T) {
	cfg := probeConfig(1, probeNode{init: probeTick, timeout: func(p *probeNode, env *sim.Env, _ any) {
		p.done = env.Wall() > sim.Local(time.Second)
		probeTick(p, env)
	}}, probeDone())
	o := HuntOptions{NoCrashes: true, Settle: 3 * time.Second}
	require.False(t, someSeedFails(t, 10, cfg, o))
	cfg.Faults = []sim.Fault{sim.Schedule{atMillis(50, sim.StepWall{Node: 0, By: -1000 * time.Hour})}}
	require.True(t, someSeedFails(t, 10, cfg, o))
}

func TestToleratesCrashesClientsAndReordersAnyConfiguration(t *testing.T) {
	o := HuntOptions{MaxDelay: 20 * time.Millisecond, Events: 20_000}
	verdictOf := func(cfg sim.Config, row string) string {
		table, err := Tolerates(cfg, o, nil)
		require.NoError(t, err)
		return probeRow(t, table, row).Safety.Verdict
	}
	long.Only(t, "makes two tables")
	require.Equal(t, cellFails, verdictOf(probeEcho(), "crash-recovery"))

	ordered := counters(inOrder())
	ordered.FIFO = true
	require.Equal(t, cellFails, verdictOf(ordered, "reordered messages"))
}
