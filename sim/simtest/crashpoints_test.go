package simtest

import (
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// probeFinds returns the report of a hunt that must fail. The run of its repro must fail too.
func probeFinds(t *testing.T, cfg sim.Config, o HuntOptions, runs int) string {
	t.Helper()
	report, _ := probeRuns(cfg, o, runs)
	require.Contains(t, report, "violated")
	again, _ := huntWith(cfg, o, harness.Request{Repro: reproOf(t, report).Repro, Once: true})
	require.Contains(t, again, "violated")
	return report
}

func TestCrashComesBeforeTheFirstInit(t *testing.T) {
	waitForAll := probeConfig(3, probeNode{
		init: func(_ *probeNode, env *sim.Env) { env.Broadcast(probePing{}) },
		receive: func(p *probeNode, _ *sim.Env, _ sim.NodeID, _ sim.Message) {
			p.count++
			p.done = p.count >= 2
		},
	}, probeDone())
	report := probeFinds(t, waitForAll, HuntOptions{ReliableLinks: true, NoDuplicates: true, NoRestarts: true, MaxDown: 1}, 100)
	require.Regexp(t, `0s +n\d crashes in Init, (before its first effect|right after it sends)`, report)

	long.Only(t, "makes a hunt for each kind of fault")
	table, err := Tolerates(waitForAll, HuntOptions{Events: 10_000, Also: LastingFaults}, nil)
	require.NoError(t, err)
	require.Equal(t, cellFails, probeRow(t, table, "crash-stop").Liveness.Verdict)
	require.Equal(t, cellFails, probeRow(t, table, "omissions").Liveness.Verdict)
}

type probeOrder struct{ Value int }

func (probeOrder) Falsify(to sim.NodeID, _ *sim.Rand) sim.Message { return probeOrder{2 + int(to)} }

func TestLieBeginsBeforeTheFirstInit(t *testing.T) {
	const commander = 2
	believers := probeConfig(4, probeNode{
		init: func(_ *probeNode, env *sim.Env) {
			if env.ID() == commander {
				env.Broadcast(probeOrder{1})
			}
		},
		receive: func(p *probeNode, _ *sim.Env, _ sim.NodeID, m sim.Message) { p.bad = m != probeOrder{1} },
	}, probeSound())
	report := probeFinds(t, believers, HuntOptions{Also: Lies, NoCrashes: true}, 400)
	require.Regexp(t, `0s +n2 lies to`, report)
}

func TestInvalidFaultBeforeInitFailsOnlyItsRun(t *testing.T) {
	for _, invalid := range []sim.Action{sim.Lie{How: "unknown"}, sim.CrashDuring{After: -1}, sim.OmitSends{Node: 7, P: 1}} {
		cfg := probeConfig(2, probeNode{})
		h := hunterWithoutPilots(cfg, HuntOptions{})
		style := &styled{model: h.model}
		style.Early = true
		a, err := h.execute(search.Trial{Settings: style, Edited: true, Faults: sim.Schedule{{Action: invalid}}, Until: 1}, watch{})
		require.True(t, err != nil || a.res.Err != nil, "%v", invalid)
	}
}

// probeWriteTwice writes two keys, which probeCheckDisk expects to be equal.
func probeWriteTwice(env *sim.Env) {
	value, _ := env.Recall("a")
	count, _ := value.(int)
	env.Persist("a", count+1)
	env.Persist("b", count+1)
}

func probeCheckDisk(p *probeNode, env *sim.Env) {
	a, _ := env.Recall("a")
	b, _ := env.Recall("b")
	p.bad = a != b
}

func TestCrashInterruptsTheInitOfARestart(t *testing.T) {
	cfg := probeConfig(2, probeNode{timeout: probeBeat, init: func(p *probeNode, env *sim.Env) {
		probeCheckDisk(p, env)
		if env.Incarnation() > 0 {
			probeWriteTwice(env)
		}
		probeTick(p, env)
	}}, probeSound())
	cfg.Until = sim.Time(100 * time.Millisecond)
	require.Contains(t, probeFinds(t, cfg, HuntOptions{NoSlowWrites: true}, 200), "crashes in Init, right after it writes a, and restarts")
}

func TestCrashComesAfterTheFifthEffect(t *testing.T) {
	cfg := probeConfig(5, probeNode{
		init: func(p *probeNode, env *sim.Env) {
			probeCheckDisk(p, env)
			probeTick(p, env)
		},
		timeout: func(p *probeNode, env *sim.Env, tag any) {
			probeBeat(p, env, tag)
			probeWriteTwice(env)
		},
	}, probeSound())
	cfg.Until = sim.Time(100 * time.Millisecond)
	require.Contains(t, probeFinds(t, cfg, HuntOptions{NoSlowWrites: true}, 200), "crashes in a handler, right after it writes a, and restarts")
}

func TestSummarySaysThatInitHasRun(t *testing.T) {
	cfg := probeConfig(1, probeNode{init: func(_ *probeNode, env *sim.Env) { env.Persist("key", 1) }})
	cfg.Properties = []sim.Property{{Name: "no crash at once after the write", Check: func(v sim.View) error {
		if _, wrote := v.Durable(0, "key"); wrote && !v.Up(0) && v.Now() == 0 {
			return errors.New("n0 is down")
		}
		return nil
	}}}
	const line = "0s       n0 crashes right after Init\n"
	require.Contains(t, probeFinds(t, cfg, HuntOptions{}, 100), line)

	cfg.Faults = []sim.Fault{sim.Schedule{{Action: sim.Crash{Node: 0}}}}
	require.Contains(t, probeFinds(t, cfg, HuntOptions{}, 1), line)
}

func TestToleratesLearnsWhatOperationsWrite(t *testing.T) {
	cfg := probeConfig(3, probeNode{
		init: func(p *probeNode, env *sim.Env) {
			value, _ := env.Recall("snapshot")
			_, p.bad = value.(sim.Torn)
			probeTick(p, env)
		},
		timeout: probeBeat,
		receive: func(_ *probeNode, env *sim.Env, _ sim.NodeID, m sim.Message) {
			if m == (probeRequest{}) {
				env.Persist("snapshot", 1)
			}
		},
	}, probeSound())
	o := HuntOptions{Operations: []string{"compact"}, Events: 10_000}
	s, err := newSurvey(cfg, o)
	require.NoError(t, err)
	require.True(t, s.profile.Writes)

	long.Only(t, "makes a hunt for each kind of fault")
	table, err := Tolerates(cfg, o, nil)
	require.NoError(t, err)
	require.Equal(t, cellFails, probeRow(t, table, "torn writes").Safety.Verdict)
}

// n0 tells itself to broadcast. The property fails only if a crash cuts that broadcast short.
func TestCrashInterruptsTheHandlerOfAnOwnMessage(t *testing.T) {
	cfg := probeConfig(3, probeNode{
		init: func(p *probeNode, env *sim.Env) {
			if env.ID() == 0 {
				probeTick(p, env)
			}
		},
		timeout: func(_ *probeNode, env *sim.Env, _ any) { env.Send(0, probeRequest{}) },
		receive: func(_ *probeNode, env *sim.Env, _ sim.NodeID, _ sim.Message) {
			if env.ID() == 0 {
				env.Broadcast(probePing{})
			}
		},
	}, invariant(func(v sim.View) bool { return v.Stats().Sent != 2 }))
	o := HuntOptions{NoRestarts: true, NoDuplicates: true, NeverCrash: []sim.NodeID{1, 2}}
	require.True(t, someSeedFails(t, 5*seedsToFail, cfg, o))
	require.False(t, someSeedFails(t, seedsToPass(), cfg, HuntOptions{NoCrashes: true, NoDuplicates: true}))
}

// A probeHandler is a kind of handler of probeWorker.
type probeHandler string

const (
	probeFirstInit       probeHandler = "first Init"
	probeRestartInit     probeHandler = "Init of a restart"
	probeFrequentTimer   probeHandler = "frequent timer"
	probeRareTimer       probeHandler = "rare timer"
	probeFrequentMessage probeHandler = "frequent message"
	probeRareMessage     probeHandler = "rare message"
	probeOwnMessage      probeHandler = "message to itself"
)

type (
	probeFrequent struct{}
	probeRare     struct{}
	probeOwn      struct{}
)

// probeWorker has one handler of each kind, all with the effects of probeWork.
type probeWorker struct{ Ticks int }

func probeWork(env *sim.Env, kind probeHandler) {
	env.Persist("kind", kind)
	env.Broadcast(probePing{})
	env.Persist("b", 1)
	env.Persist("c", 1)
	env.Broadcast(probePing{})
}

// probeGapsPerHandler returns the number of gaps between the effects of probeWork.
func probeGapsPerHandler(nodes int) int { return 3 + 2*(nodes-1) - 1 }

func (p *probeWorker) Init(env *sim.Env) {
	if env.Incarnation() == 0 {
		probeWork(env, probeFirstInit)
	} else {
		probeWork(env, probeRestartInit)
	}
	env.After(10*time.Millisecond, "tick")
	env.After(15*time.Millisecond, "send")
	env.After(70*time.Millisecond, "rare")
}

func (p *probeWorker) Timeout(env *sim.Env, tag any) {
	next := (env.ID() + 1) % sim.NodeID(len(env.Peers())+1)
	switch tag {
	case "tick":
		probeWork(env, probeFrequentTimer)
		env.After(10*time.Millisecond, tag)
	case "rare":
		probeWork(env, probeRareTimer)
		env.After(70*time.Millisecond, tag)
	case "send":
		p.Ticks++
		switch p.Ticks % 6 {
		case 3:
			env.Send(next, probeRare{})
		case 4:
			env.Send(env.ID(), probeOwn{})
		default:
			env.Send(next, probeFrequent{})
		}
		env.After(15*time.Millisecond, tag)
	}
}

func (p *probeWorker) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	switch m.(type) {
	case probeFrequent:
		probeWork(env, probeFrequentMessage)
	case probeRare:
		probeWork(env, probeRareMessage)
	case probeOwn:
		probeWork(env, probeOwnMessage)
	}
}

// probeGaps returns the gaps of each handler in which a hunt crashes a node, by the number of effects before them. A bug in a gap
// changes no run before it fails, so this one hunt stands for all such bugs.
func probeGaps(t *testing.T, nodes int, r harness.Request) map[probeHandler]map[int]bool {
	var mutex sync.Mutex
	gaps := map[probeHandler]map[int]bool{}
	collect := func() func(sim.View) error {
		var last sim.Stats
		return func(v sim.View) error {
			before := last
			last = v.Stats()
			effects := int(last.Sent + last.Writes - before.Sent - before.Writes)
			if last.Crashes == before.Crashes || last.Writes == before.Writes || effects > probeGapsPerHandler(nodes) {
				return nil
			}
			value, _ := v.Durable(v.Touched(), "kind")
			kind := value.(probeHandler)
			mutex.Lock()
			defer mutex.Unlock()
			if gaps[kind] == nil {
				gaps[kind] = map[int]bool{}
			}
			gaps[kind][effects] = true
			return nil
		}
	}
	report, _ := huntWith(sim.Config{
		Nodes:      nodes,
		New:        func(sim.NodeID) sim.Process { return &probeWorker{} },
		Properties: []sim.Property{{Name: "collect the gaps", Fresh: collect}},
	}, HuntOptions{NoSlowWrites: true}, r) // the property reads the durable writes
	require.Empty(t, report)
	return gaps
}

func TestHuntCrashesInEveryGapOfAHandler(t *testing.T) {
	gaps := probeGaps(t, 3, harness.Request{Runs: 100})
	require.NotEmpty(t, gaps[probeFirstInit])
	require.NotEmpty(t, gaps[probeRestartInit])

	long.Only(t, "makes three hunts with the default budget")
	reached := 0
	for _, nodes := range []int{3, 5, 7} {
		for kind, points := range probeGaps(t, nodes, harness.Request{}) {
			t.Logf("%d nodes, %s: %d of %d gaps", nodes, kind, len(points), probeGapsPerHandler(nodes))
			reached += len(points)
		}
	}
	require.Equal(t, 210, reached)
}
