package simtest

import (
	"errors"
	"math"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// compactor counts without end, and also has a timer that is thousands of ticks long.
type compactor struct {
	counter
	compacted bool
}

func (c *compactor) Init(env *sim.Env) {
	c.counter.Init(env)
	env.After(30*time.Second, "compact")
}

func (c *compactor) Timeout(env *sim.Env, tag any) {
	if tag == "compact" {
		c.compacted = true
		return
	}
	c.counter.Timeout(env, tag)
}

func (*compactor) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func compactors(properties ...sim.Property) sim.Config {
	return sim.Config{
		Nodes: 2,
		New: func(sim.NodeID) sim.Process {
			return &compactor{counter: counter{tick: 10 * time.Millisecond, last: math.MaxInt}}
		},
		Properties: properties,
	}
}

func TestHuntReachesARareTimer(t *testing.T) {
	long.Only(t, "long runs")
	report := quickHunt(compactors(invariant(func(v sim.View) bool {
		c, up := v.Process(0).(*compactor)
		return !up || !c.compacted
	})), HuntOptions{})
	require.Regexp(t, `> 30s +n0's timer compact`, report)
}

func TestHuntReachesUntil(t *testing.T) {
	long.Only(t, "long runs")
	cfg := compactors(invariant(func(v sim.View) bool { return v.Now() < sim.Time(70*time.Second) }))
	fewRuns := harness.Request{Runs: 10}
	report, _ := huntWith(cfg, HuntOptions{}, fewRuns)
	require.Empty(t, report, "that is later than twice the longest timer")
	cfg.Until = sim.Time(71 * time.Second)
	report, _ = huntWith(cfg, HuntOptions{}, fewRuns)
	require.Contains(t, report, "violated")
}

func TestHuntWaitsForScheduledActions(t *testing.T) {
	long.Only(t, "long runs")
	cfg := compactors(sim.Property{Name: "restarted", Mode: sim.Eventually, Check: func(v sim.View) error {
		if v.Incarnation(0) == 0 {
			return errors.New("n0 has not restarted")
		}
		return nil
	}})
	cfg.Faults = []sim.Fault{sim.Schedule{{Time: sim.Time(10 * time.Second), Action: sim.Crash{Node: 0}}}}
	require.Empty(t, quickHunt(cfg, HuntOptions{}))
}

func TestReliableLinksCoverTheOmissionsOfConfigFaults(t *testing.T) {
	long.Only(t, "whole hunts")
	for _, action := range []sim.Action{sim.OmitSends{Node: 0, P: 1}, sim.OmitReceives{Node: 0, P: 1}, sim.Disturb{Loss: 1}} {
		cfg := counters(allArrive())
		cfg.Faults = []sim.Fault{sim.Schedule{{Time: 1, Action: action}}}
		require.Empty(t, quickHunt(cfg, HuntOptions{ReliableLinks: true, NoCrashes: true}), "%T", action)
	}
}

func TestReplayKeepsTheRateInTheRepro(t *testing.T) {
	cfg := counters(invariant(func(v sim.View) bool { return v.Incarnation(1) < 2 }))
	report := quickHunt(cfg, HuntOptions{})
	file := reproOf(t, report).Repro
	before, err := os.ReadFile(file)
	require.NoError(t, err)
	saved, err := harness.ReadKeptHeader(file)
	require.NoError(t, err)

	again, _ := huntWith(cfg, HuntOptions{Events: smallBudget}, harness.Request{OneSeed: true, Seed: saved.Seed})
	require.Equal(t, file, reproOf(t, again).Repro)
	after, err := os.ReadFile(file)
	require.NoError(t, err)
	require.JSONEq(t, string(before), string(after))
}
