package simtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	"lightcone/internal/search/adversary"
	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// probeHeartbeats counts the heartbeats that arrive, and also has a timer that does nothing.
func probeHeartbeats(idle time.Duration, property sim.Property) sim.Config {
	return probeConfig(2, probeNode{
		init: func(p *probeNode, env *sim.Env) {
			probeTick(p, env)
			env.After(idle, "idle")
		},
		timeout: func(p *probeNode, env *sim.Env, tag any) {
			if tag == "idle" {
				env.After(idle, tag)
				return
			}
			probeBeat(p, env, tag)
		},
		receive: func(p *probeNode, _ *sim.Env, _ sim.NodeID, _ sim.Message) { p.count++ },
	}, property)
}

// probeEdited makes a run with a list of faults that ends at some time, in a style that has no others.
func probeEdited(t *testing.T, h *hunter, style adversary.Style, until time.Duration, faults ...sim.At) *attempt {
	t.Helper()
	settings := &styled{Style: style, model: h.model}
	a, err := h.execute(search.Trial{Seed: 1, Settings: settings, Edited: true, Faults: faults, Until: sim.Time(until)}, watch{})
	require.NoError(t, err)
	return a
}

func TestSettleCountsFromTheLastDelayedMessage(t *testing.T) {
	const settle = 200 * time.Millisecond
	o := HuntOptions{FIFOLinks: true, NoCrashes: true, Settle: settle}
	late := adversary.Style{Noise: adversary.Noise{Latency: time.Millisecond, Late: 1, Delay: 5 * time.Second}}
	const faulty = 35 * time.Millisecond

	h, err := newHunter(probeHeartbeats(time.Hour, probeAdvances(1)), o)
	require.NoError(t, err)
	a := probeEdited(t, h, late, faulty)
	require.Equal(t, sim.Pass, a.res.Verdict)
	require.Greater(t, a.res.Properties[0].Time, sim.Time(11*faulty+settle), "the link was blocked for all of the usual wait")

	h, err = newHunter(probeHeartbeats(time.Hour, probeDone()), o)
	require.NoError(t, err)
	a = probeEdited(t, h, adversary.Style{Noise: adversary.Noise{Latency: time.Millisecond}}, faulty)
	require.Equal(t, sim.Liveness, a.res.Verdict)
	require.Equal(t, sim.Time(11*faulty+settle), a.res.Now, "without a delay, the wait is as long as ever")

	long.Only(t, "makes thousands of runs")
	o.Settle = time.Second
	report, _ := probeRuns(probeHeartbeats(30*time.Second, probeAdvances(1)), o, 3000)
	require.Empty(t, report)
}

func TestSettleCountsFromTheLastSlowWrite(t *testing.T) {
	cfg := probeConfig(1, probeNode{
		init: func(_ *probeNode, env *sim.Env) {
			env.Persist("key", 1)
			env.Send(env.ID(), probePing{})
		},
		receive: func(p *probeNode, _ *sim.Env, _ sim.NodeID, _ sim.Message) { p.done = true },
	}, probeDone())
	h, err := newHunter(cfg, HuntOptions{Also: SlowWrites, Settle: time.Millisecond})
	require.NoError(t, err)
	var style adversary.Style
	style.Disk = adversary.Disk{Latency: time.Minute, Slow: 1}
	a := probeEdited(t, h, style, time.Millisecond)
	require.Equal(t, sim.Pass, a.res.Verdict)
	require.Greater(t, a.res.Properties[0].Time, sim.Time(12*time.Millisecond))
}

func TestRunToTheHorizonKeepsTheLimitOfEvents(t *testing.T) {
	const limit = 10_000
	cfg := probeHeartbeats(10*time.Minute, probeSound())
	cfg.Limits.Events = limit
	var most uint64
	for _, a := range probeSeeds(t, cfg, HuntOptions{}, 3) {
		require.Equal(t, sim.Pass, a.res.Verdict)
		most = max(most, a.res.Events)
	}
	require.InDelta(t, limit/2, most, 10)
}

func TestCanceledTimerDoesNotCarryARunPastUntil(t *testing.T) {
	const until = 95 * time.Millisecond
	cfg := probeConfig(3, probeNode{
		init: probeTick,
		timeout: func(p *probeNode, env *sim.Env, _ any) {
			env.Cancel(env.After(time.Millisecond, "guard"))
			probeTick(p, env)
		},
	})
	cfg.Until = sim.Time(until)
	var latest sim.Time
	for _, a := range probeSeeds(t, cfg, HuntOptions{}, long.Size[uint64](50, 3000)) {
		latest = max(latest, a.res.Now)
	}
	require.LessOrEqual(t, latest, cfg.Until)
	require.GreaterOrEqual(t, latest, sim.Time(90*time.Millisecond))

	h, err := newHunter(cfg, HuntOptions{})
	require.NoError(t, err)
	crash := sim.At{Time: cfg.Until + 1, Action: sim.Crash{Node: 0}}
	require.Zero(t, probeEdited(t, h, adversary.Style{}, 2*until, crash).res.Stats.Crashes, "a list of faults has the same bound")
}

func TestWeeklyTimerDoesNotOverflowTheTime(t *testing.T) {
	const week = 7 * 24 * time.Hour
	cfg := probeConfig(1, probeNode{
		init: func(_ *probeNode, env *sim.Env) { env.After(week, "bill") },
		timeout: func(p *probeNode, env *sim.Env, tag any) {
			p.count++
			env.After(week, tag)
		},
	}, probeAdvances(0))
	for _, a := range probeSeeds(t, cfg, HuntOptions{NoCrashes: true}, long.Size[uint64](20, 600)) {
		require.Equal(t, sim.Pass, a.res.Verdict)
		require.LessOrEqual(t, a.end, adversary.MaxFaultyTime)
	}
}

// probeRestored returns the settings that one hunter reads from the saved run of another.
func probeRestored(saving, reading *hunter, seed uint64) *styled {
	style := saving.styleOf(seed)
	settings, _ := reading.restore(seed, &savedRun{Hunt: &savedHunt{Style: seed, Noise: style.Noise, Conditions: style.Conditions}})
	return settings.(*styled)
}

func TestSavedStyleRunsUnderOtherAssumptions(t *testing.T) {
	cfg := probeConfig(3, probeNode{init: probeTick, timeout: func(p *probeNode, env *sim.Env, tag any) {
		env.Persist("key", 1)
		probeBeat(p, env, tag)
	}})
	cfg.Until = sim.Time(100 * time.Millisecond)
	var hunters []*hunter
	for _, o := range []HuntOptions{{}, {MaxDrift: 1000}, {Also: Everyday | TornWrites | Lies}} {
		h, err := newHunter(cfg, o)
		require.NoError(t, err)
		hunters = append(hunters, h)
	}
	for _, saving := range hunters {
		for _, reading := range hunters {
			for seed := range long.Size[uint64](20, 300) {
				a, err := reading.execute(search.Trial{Seed: seed, Settings: probeRestored(saving, reading, seed)}, watch{})
				require.NoError(t, err)
				require.NoError(t, a.res.Err)
			}
		}
	}
}

func TestReproKeepsMaxDelayWithoutStabilizes(t *testing.T) {
	const bound = 2 * time.Millisecond
	cfg := probeConfig(2, probeNode{
		init: probeTick,
		timeout: func(p *probeNode, env *sim.Env, _ any) {
			env.Broadcast(env.Elapsed())
			probeTick(p, env)
		},
		receive: func(p *probeNode, env *sim.Env, _ sim.NodeID, m sim.Message) {
			p.bad = env.Elapsed()-m.(time.Duration) > bound
		},
	}, probeSound())
	o := HuntOptions{MaxDelay: bound, Stabilizes: true, BoundedClocks: true, NoCrashes: true, NoDuplicates: true}
	for seeds := range long.Size[uint64](2, 6) {
		cfg.Seed = seeds
		o.Stabilizes = true
		report, _ := probeRuns(cfg, o, 10)
		once := harness.Request{Repro: reproOf(t, report).Repro, Once: true}
		report, _ = huntWith(cfg, o, once)
		require.Contains(t, report, `"sound"`)

		o.Stabilizes = false
		report, _ = huntWith(cfg, o, once)
		require.Contains(t, report, "no longer fails")
	}
}

func TestSavedMinorityYieldsToNeverCrash(t *testing.T) {
	saved := adversary.Conditions{Minority: []sim.NodeID{1, 2}, Groups: adversary.Groups{0, 0, 1}}
	require.Equal(t, []sim.NodeID{2}, saved.Within(&adversary.Model{NeverCrash: []sim.NodeID{1}}).Minority)
	require.Zero(t, saved.Within(&adversary.Model{Servers: 1}))
	require.Equal(t, saved, saved.Within(&adversary.Model{}))
}

// probeLease expires by the wall clock, so it stalls for as long as that clock was ahead.
func probeLease(properties ...sim.Property) sim.Config {
	const term = 100 * time.Millisecond
	return sim.Config{Nodes: 1, Properties: properties, New: func(sim.NodeID) sim.Process {
		var expiry sim.Local
		renew := func(p *probeNode, env *sim.Env) {
			if p.count == 0 || env.Wall() >= expiry {
				expiry = env.Wall() + sim.Local(term)
				p.count++
			}
			env.After(term, nil)
		}
		return &probeNode{init: renew, timeout: func(p *probeNode, env *sim.Env, _ any) { renew(p, env) }}
	}}
}

func TestPassStatesTheLargestStepOfAWallClock(t *testing.T) {
	o := HuntOptions{Also: WallSteps, NoCrashes: true, Serial: true}
	cfg := probeLease(probeAdvances(0))
	var largest time.Duration
	cfg.Observers = []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
		if e.Kind == sim.WallStepped {
			largest = max(largest, time.Duration(e.Step).Abs())
		}
	})}
	report, log := probeRuns(cfg, o, 30)
	require.Empty(t, report)
	stated, err := time.ParseDuration(capture(t, log, `not tested: .*no wall clock stepped by more than ([^;\s]+)`))
	require.NoError(t, err)
	require.InEpsilon(t, largest, stated, 0.001)

	_, log = probeRuns(probeLease(probeSound()), o, 30)
	require.NotContains(t, log, "stepped by more", "only liveness limits the steps")
}

func TestSummaryNamesTheCorrectionOfAWallClock(t *testing.T) {
	cfg := probeLease(probeAdvances(0))
	cfg.Faults = []sim.Fault{sim.Schedule{
		{Time: sim.Time(150 * time.Millisecond), Action: sim.StepWall{By: time.Hour}},
		{Time: sim.Time(450 * time.Millisecond), Action: sim.StepWall{By: -time.Hour}},
	}}
	report, _ := probeRuns(cfg, HuntOptions{Also: Everyday, NoCrashes: true}, 1)
	require.Contains(t, report, "all faults end, which sets n0's wall clock back by 1h\n")

	a := &attempt{restarted: []sim.NodeID{0}, corrected: []sim.StepWall{{Node: 1, By: 1500 * time.Millisecond}}}
	require.Equal(t, "all faults end, which restarts n0, and sets n1's wall clock forward by 1.5s", endOfFaults(a))
}
