package simtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/property"
)

// These tests are about checks and faults that did not run.

func goal(name string, holds func(sim.View) bool) sim.Property {
	return sim.Property{Name: name, Mode: sim.Sometimes, Check: invariant(holds).Check}
}

func TestUnreachedGoalLeavesAHuntUndecided(t *testing.T) {
	miracle := goal("a miracle", func(sim.View) bool { return false })
	ending := miracle
	ending.Ends = true
	restart := goal("a restart", func(v sim.View) bool { return v.Incarnation(0) > 0 })
	for name, c := range map[string]struct {
		goal        sim.Property
		request     harness.Request
		isUndecided bool
	}{
		"whole budget":          {miracle, harness.Request{}, true},
		"more runs than usual":  {miracle, harness.Request{Runs: 300}, true},
		"fewer runs than usual": {miracle, harness.Request{Runs: 5}, false},
		"short":                 {miracle, harness.Request{Short: true}, false},
		"one seed":              {miracle, harness.Request{OneSeed: true, Seed: 1}, false},
		"ends":                  {ending, harness.Request{}, false},
		"reached":               {restart, harness.Request{}, false},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := probeConfig(1, probeNode{init: probeTick}, c.goal, property.NoPanics())
			report, log := huntWith(cfg, HuntOptions{Events: 10_000}, c.request)
			if c.isUndecided {
				require.Regexp(t, `^undecided: sometimes property "a miracle" was not reached`, report)
				return
			}
			require.Empty(t, report)
			if c.goal.Name == miracle.Name {
				require.Contains(t, log, `not reached in any run: "a miracle"`)
			}
		})
	}
}

func TestFixedFaultThatNeverActsLeavesRunUndecided(t *testing.T) {
	crash := sim.Crash{Node: 0}
	restart := sim.Recover{Node: 0}
	armed := sim.CrashDuring{Node: 0}
	for name, c := range map[string]struct {
		fault sim.Fault
		why   string // empty if the test passes
	}{
		"in time":             {sim.Schedule{atMillis(20, crash), atMillis(30, restart)}, ""},
		"late repair":         {sim.Schedule{atMillis(20, crash), atMillis(500, restart)}, ""},
		"after the end":       {sim.Schedule{atMillis(500, crash)}, "before it was due"},
		"after a late repair": {sim.Schedule{atMillis(20, crash), atMillis(400, restart), atMillis(500, crash)}, "before it was due"},
		"in a model": {fault.Model{Until: sim.Time(time.Second), Laws: []fault.Law{fault.Once{At: 1e6, For: time.Millisecond, Action: crash},
			fault.Once{At: sim.Time(500 * time.Millisecond), Action: crash}}}, "before it was due"},
		"in a handler":         {sim.Schedule{atMillis(5, armed), atMillis(15, restart)}, ""},
		"between two handlers": {sim.Schedule{atMillis(2, armed), atMillis(8, restart), atMillis(50, crash)}, "waited for a handler of n0"},
		"role that nobody has": {sim.Schedule{atMillis(20, fault.ByRole{Text: "crash leader"})}, "found no node"},
		"disk without writes":  {sim.Schedule{atMillis(20, sim.FullDisk{Name: "full", Node: 0})}, "no node wrote"},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := probeConfig(2, probeNode{init: probeTick, timeout: probeBeat})
			cfg.Until = sim.Time(100 * time.Millisecond)
			cfg.Faults = []sim.Fault{c.fault}
			report := swarmFailures(cfg, Options{Runs: 1}, harness.Request{})
			if c.why == "" {
				require.Empty(t, report)
			} else {
				require.Regexp(t, "^undecided: the fault .* had no effect in any run: .*"+c.why, report)
			}
		})
	}
}

func TestFaultThatActsInSomeRunsIsEnough(t *testing.T) {
	cfg := probeConfig(2, probeNode{init: probeTick, timeout: probeBeat})
	endingAt := func(step time.Duration) Options {
		return Options{Runs: 3, Vary: func(seed uint64, cfg *sim.Config) {
			cfg.Until = sim.Time(time.Duration(seed) * step)
			cfg.Faults = []sim.Fault{sim.Schedule{atMillis(50, sim.Crash{Node: sim.NodeID(seed % 2)})}}
		}}
	}
	require.Empty(t, swarmFailures(cfg, endingAt(20*time.Millisecond), harness.Request{}))
	require.Contains(t, swarmFailures(cfg, endingAt(10*time.Millisecond), harness.Request{}), "before it was due")
}

func TestVariedFaultMustActInSomeRun(t *testing.T) {
	cfg := probeConfig(2, probeNode{init: probeTick, timeout: probeBeat})
	cfg.Until = sim.Time(100 * time.Millisecond)
	inOddSeeds := func(a sim.Action) Options {
		return Options{Runs: 5, Vary: func(seed uint64, cfg *sim.Config) {
			if seed%2 == 1 { // the last of these is too late
				cfg.Faults = []sim.Fault{sim.Schedule{atMillis(30*int(seed), a)}}
			}
		}}
	}
	require.Empty(t, swarmFailures(cfg, inOddSeeds(sim.Crash{Node: 0}), harness.Request{}))
	require.Contains(t, swarmFailures(cfg, inOddSeeds(fault.ByRole{Text: "crash leader"}), harness.Request{}), "found no node")
}
