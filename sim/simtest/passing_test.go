package simtest

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/property"
)

func TestFixIsNotConfirmedWithoutItsProperty(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	repro := reproOf(t, huntToys(forgetfulToys(3, true), HuntOptions{}, harness.Request{}))
	require.Empty(t, huntToys(forgetfulToys(3, false), HuntOptions{}, repro))

	for _, left := range [][]sim.Property{
		nil,
		{everyToy("another", sim.Always, func(*toy) bool { return true })},
		{everyToy("sound", sim.Sometimes, func(*toy) bool { return true })},
	} {
		cfg := forgetfulToys(3, true)
		cfg.Properties = left
		report := huntToys(cfg, HuntOptions{}, repro)
		require.Regexp(t, `(?s)^undecided.*"sound" has been removed`, report)
		require.NotContains(t, report, "raise --sim.hunt")
	}
}

// decidingToys decide on their incarnation, or on 0 once they are fixed.
func decidingToys(decides, isFixed bool) sim.Config {
	var p toy
	p.init = func(p *toy, env *sim.Env) {
		if !isFixed {
			p.count = env.Incarnation()
		}
		p.tick(env)
	}
	p.timeout = func(p *toy, env *sim.Env) {
		p.isDone = decides
		p.beat(env)
	}
	cfg := toys(3, p, property.DecisionsAgree(func(p *toy) (int, bool) { return p.count, p.isDone }))
	cfg.Until = sim.Time(200 * time.Millisecond)
	return cfg
}

func TestEveryEntryPointNeedsSomethingToCheck(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	repro := reproOf(t, huntToys(decidingToys(true, false), HuntOptions{}, harness.Request{}))
	for name, verdictOn := range map[string]func(sim.Config) string{
		"Hunt":       func(cfg sim.Config) string { return huntToys(cfg, HuntOptions{}, harness.Request{}) },
		"confirming": func(cfg sim.Config) string { return huntToys(cfg, HuntOptions{}, repro) },
		"Run":        func(cfg sim.Config) string { return runToys(cfg, Options{}, harness.Request{}) },
	} {
		require.Empty(t, verdictOn(decidingToys(true, true)), name)
		require.Regexp(t, "^undecided", verdictOn(decidingToys(false, false)), name)
	}
}

func TestRunIsUndecidedIfEveryRunEndsBeforeLiveness(t *testing.T) {
	started := sim.Property{Name: "started", Mode: sim.Sometimes, Ends: true, Check: func(v sim.View) error {
		if v.Stats().Timeouts == 0 {
			return errors.New("not yet")
		}
		return nil
	}}
	cfg := connectedToys(false, toysAreDone(), started)
	require.Regexp(t, `^undecided: liveness property "done" never held`, runToys(cfg, Options{}, harness.Request{}))
	require.Empty(t, runToys(cfg, Options{}, harness.Request{OneSeed: true, Seed: 1}), "a replay makes no claim about other runs")
}

func TestRunPassesInsideTheModelOnly(t *testing.T) {
	crashes := declare.Outside("a node crashes", func(v sim.View) bool { return v.Stats().Crashes > 0 })
	cfg := connectedToys(false, toysAreSound(), crashes)
	require.Empty(t, runToys(cfg, Options{}, harness.Request{}))

	report := runToys(withSchedule(cfg, atMillisecond(1, sim.Crash{})), Options{}, harness.Request{})
	require.Regexp(t, "^undecided: 20 of 20 runs ended outside the model", report)
}

func TestReplayOfAnySeedIsStrict(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	changesMessage := func(p *toy, env *sim.Env) {
		m := []int{1}
		env.Broadcast(m)
		m[0] = 2
		p.tick(env)
	}
	cfg := toys(2, toy{init: (*toy).tick, timeout: changesMessage})
	report := huntToys(cfg, HuntOptions{}, harness.Request{OneSeed: true, Seed: 2})
	require.Contains(t, report, "was changed after it was sent")
	require.NotContains(t, report, "nondeterminism")
}

func TestContractKeepsTheConfiguration(t *testing.T) {
	p := toy{timeout: (*toy).beat}
	p.init = func(p *toy, env *sim.Env) {
		p.isDone = env.Failed(0) // it panics without FailStop
		p.tick(env)
	}
	p.receive = func(_ *toy, _ *sim.Env, m sim.Message) { _ = m.(toyPing) }
	cfg := withSchedule(toys(3, p), atMillisecond(0, sim.Crash{}))
	cfg.FailStop = &sim.FailStop{Within: time.Millisecond}
	require.Empty(t, failures("TestToys", func(t testing.TB) { TestProcess(t, cfg) }))

	waitsForDisk := cfg
	waitsForDisk.FIFO = true
	waitsForDisk.Disk = sim.LatentDisk{Min: time.Millisecond}
	waitsForDisk.New = toys(3, toy{receive: p.receive, init: func(_ *toy, env *sim.Env) {
		env.Persist("epoch", 1)
		env.Barrier()
		env.Send(env.ID(), toyPing{})
	}}).New
	require.Empty(t, failures("TestToys", func(t testing.TB) { TestProcess(t, waitsForDisk) }))

	p.receive = nil
	cfg.New = toys(3, p).New
	require.Contains(t, failures("TestToys", func(t testing.TB) { TestProcess(t, cfg) }), "unknown message")
}
