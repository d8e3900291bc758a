package explore_test

import (
	"errors"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/explore"
)

// actor runs functions without variables of their own, so that a test can state a protocol in a few lines.
type actor struct {
	init    func(*actor, *sim.Env)                          `explore:"-"`
	timeout func(*actor, *sim.Env, any)                     `explore:"-"`
	receive func(*actor, *sim.Env, sim.NodeID, sim.Message) `explore:"-"`

	count    int
	isBroken bool
	role     string
	stream   *sim.Rand
	copied   sim.Rand
}

func (a *actor) Init(env *sim.Env)           { a.init(a, env) }
func (a *actor) Timeout(env *sim.Env, t any) { a.timeout(a, env, t) }
func (a *actor) Badge() (role, text string)  { return a.role, "" }

func (a *actor) Receive(env *sim.Env, from sim.NodeID, m sim.Message) { a.receive(a, env, from, m) }

func isWhole(v sim.View) error {
	for id := range sim.NodeID(v.Nodes()) {
		if a, ok := v.Process(id).(*actor); ok && a.isBroken {
			return errors.New("it is broken")
		}
	}
	return nil
}

func actors(nodes int, a actor) sim.Config {
	return world(nodes, a, sim.Property{Name: "whole", Check: isWhole})
}

// onTimeout returns one node, which runs a function when its only timer fires.
func onTimeout(do func(*actor, *sim.Env)) sim.Config {
	return actors(1, actor{
		init: func(a *actor, env *sim.Env) {
			a.stream = env.Rand()
			env.After(time.Second, nil)
		},
		timeout: func(a *actor, env *sim.Env, _ any) { do(a, env) },
	})
}

var untimedSearch = explore.Options{Untimed: true}

func withCrashes(n int) explore.Options {
	return explore.Options{Untimed: true, Budget: explore.Budget{Crashes: n}}
}

func TestSmallChoicesTakeEveryValue(t *testing.T) {
	for name, breaks := range map[string]func(*actor, *sim.Env) bool{
		"Bool":         func(_ *actor, env *sim.Env) bool { return env.Rand().Bool(1e-9) },
		"IntN":         func(_ *actor, env *sim.Env) bool { return env.Rand().IntN(1000) == 617 },
		"kept pointer": func(a *actor, _ *sim.Env) bool { return a.stream.IntN(5) == 3 },
		"Perm":         func(_ *actor, env *sim.Env) bool { p := env.Rand().Perm(4); return p[0] == 2 && p[1] == 0 && p[2] == 3 },
		"dependent": func(_ *actor, env *sim.Env) bool {
			r := env.Rand()
			return r.IntN(3) == 2 && r.IntN(7) == 6 && r.Bool(0.5)
		},
		"timer slot": func(_ *actor, env *sim.Env) bool {
			slot := env.Rand().IntN(150)
			env.Cancel(env.After(time.Duration(slot), nil))
			return slot == 7
		},
		"long timer": func(_ *actor, env *sim.Env) bool {
			d := env.Rand().Duration(0, time.Second)
			env.Cancel(env.After(d, nil))
			return d > 990*time.Millisecond
		},
	} {
		r := search(t, onTimeout(func(a *actor, env *sim.Env) { a.isBroken = breaks(a, env) }), untimedSearch)
		require.Equal(t, sim.Violation, r.Verdict, name)
	}
}

func TestBlindSpotsPreventAPass(t *testing.T) {
	for want, breaks := range map[string]func(*actor, *sim.Env) bool{
		"reads a clock":   func(_ *actor, env *sim.Env) bool { return env.Now() > 0 },
		"reads a clock,":  func(_ *actor, env *sim.Env) bool { return env.Wall() > 0 },
		"too many values": func(_ *actor, env *sim.Env) bool { return env.Rand().IntN(1e6) == 123456 },
		"a Float64":       func(_ *actor, env *sim.Env) bool { return env.Rand().Float64() < 1e-9 },
		"too many values to": func(_ *actor, env *sim.Env) bool { // a harmless choice must not excuse another
			env.Cancel(env.After(env.Rand().Duration(0, time.Second), nil))
			return env.Rand().IntN(1e6) == 123456
		},
		"holds a function": func(_ *actor, env *sim.Env) bool {
			env.Persist("callback", func() {})
			return false
		},
		"keeps a copy": func(a *actor, env *sim.Env) bool {
			a.copied = *env.Rand()
			return a.copied.Bool(0.5)
		},
	} {
		r := search(t, onTimeout(func(a *actor, env *sim.Env) { a.isBroken = breaks(a, env) }), untimedSearch)
		require.Equal(t, sim.Undecided, r.Verdict, want)
		require.False(t, r.Exhaustive)
		require.ErrorContains(t, r.Err(), want)
		require.Regexp(t, `explore_test.actor|func\(\)`, r.Err())
	}

	cfg := onTimeout(func(*actor, *sim.Env) {})
	cfg.Properties[0].Check = func(v sim.View) error {
		if v.Local(0) > 0 {
			return errors.New("too late")
		}
		return nil
	}
	require.ErrorContains(t, search(t, cfg, untimedSearch).Err(), `the property "whole" reads a clock`)
	cfg.Properties[0].Check = func(v sim.View) error {
		if v.Stats().Timeouts > 0 {
			return errors.New("a timeout")
		}
		return nil
	}
	require.ErrorContains(t, search(t, cfg, untimedSearch).Err(), "or a counter of the run")
}

func TestRandomTimerIsNoBlindSpot(t *testing.T) {
	r := search(t, onTimeout(func(_ *actor, env *sim.Env) {
		env.After(env.Rand().Duration(time.Second, 2*time.Second), nil)
	}), untimedSearch)
	require.NoError(t, r.Err())
	require.True(t, r.Exhaustive)
}

// writesTwice returns a node that writes two keys, and is broken if it restarts with only the given one.
func writesTwice(inInit bool, only string) sim.Config {
	write := func(env *sim.Env) {
		env.Persist("first", 1)
		env.Persist("second", 1)
	}
	return actors(1, actor{
		init: func(a *actor, env *sim.Env) {
			_, hasFirst := env.Recall("first")
			_, hasSecond := env.Recall("second")
			a.isBroken = hasFirst != hasSecond && hasFirst == (only == "first")
			if inInit {
				write(env)
			}
			env.After(time.Second, nil)
		},
		timeout: func(_ *actor, env *sim.Env, _ any) { write(env) },
	})
}

func TestCrashFallsBetweenWrites(t *testing.T) {
	for _, inInit := range []bool{false, true} {
		o := withCrashes(1)
		o.Write = &explore.Window{}
		r := search(t, writesTwice(inInit, "first"), o)
		require.ErrorContains(t, r.Err(), "n0 crashes inside this handler, after writing first")
		require.NoError(t, search(t, writesTwice(inInit, "first"), withCrashes(0)).Err())
	}
}

func TestCrashKeepsALaterWriteOnlyIfWritesAreInFlight(t *testing.T) {
	cfg := writesTwice(false, "second")
	o := withCrashes(1)
	require.Equal(t, sim.Violation, search(t, cfg, o).Verdict)
	o.Write = &explore.Window{}
	require.NoError(t, search(t, cfg, o).Err())
}

func TestCrashFallsBetweenASendAndAWrite(t *testing.T) {
	for _, writesFirst := range []bool{false, true} {
		cfg := actors(2, actor{
			init: func(_ *actor, env *sim.Env) {
				if _, hasVoted := env.Recall("voted"); env.ID() == 0 && !hasVoted {
					env.After(time.Second, nil)
				}
			},
			timeout: func(_ *actor, env *sim.Env, _ any) {
				if writesFirst {
					env.Persist("voted", true)
				}
				env.Send(1, "vote")
				env.Persist("voted", true)
			},
			receive: func(a *actor, _ *sim.Env, _ sim.NodeID, _ sim.Message) {
				a.count++
				a.isBroken = a.count > 1
			},
		})
		require.Equal(t, writesFirst, search(t, cfg, withCrashes(1)).Verdict == sim.Pass)
	}
}

type (
	beat  struct{}
	alarm struct{}
)

// heartbeats returns a node that sends heartbeats, and one that counts them. The counter raises an alarm at one count, and
// breaks at another.
func heartbeats(alarmAt, breakAt int) sim.Config {
	return actors(2, actor{
		init: func(_ *actor, env *sim.Env) {
			if env.ID() == 0 {
				env.After(time.Second, "heartbeat")
			}
		},
		timeout: func(_ *actor, env *sim.Env, tag any) {
			env.Send(1, beat{})
			env.After(time.Second, tag)
		},
		receive: func(a *actor, env *sim.Env, _ sim.NodeID, m sim.Message) {
			if m == (alarm{}) {
				return
			}
			a.count++
			a.isBroken = a.count == breakAt
			if a.count == alarmAt {
				a.role = "alarmed"
				env.Send(0, alarm{})
			}
		},
	})
}

func failsWithinBounds(r *explore.Result) bool {
	return r.Verdict == sim.Violation && r.Untimed.BeyondBounds == ""
}

func TestHeartbeatsDoNotUseUpTheBound(t *testing.T) {
	o := explore.Options{Untimed: true, Bounds: explore.Bounds{Timeouts: 1}}
	require.True(t, failsWithinBounds(search(t, heartbeats(-1, 12), o)))
	o.Unreduced = true
	require.False(t, failsWithinBounds(search(t, heartbeats(-1, 12), o)))
}

func TestTimersHaveTheirOwnLimits(t *testing.T) {
	o := explore.Options{Untimed: true, Bounds: explore.Bounds{Timeouts: 1}, Timers: map[string]int{"heartbeat": 40}}
	require.True(t, failsWithinBounds(search(t, heartbeats(-1, 40), o)))
	require.False(t, failsWithinBounds(search(t, heartbeats(-1, 41), o)))
}

func TestSearchListsWhatItDidNotReach(t *testing.T) {
	cfg := heartbeats(5, -1)
	cfg.Properties = append(cfg.Properties,
		sim.Property{Name: "never", Mode: sim.Sometimes, Check: func(sim.View) error { return errors.New("no") }},
		sim.Property{Name: "live", Mode: sim.Eventually, Check: func(sim.View) error { return errors.New("no") }})
	o := explore.Options{Untimed: true, Timers: map[string]int{"heartbeat": 4}, Roles: []string{"declared"}}
	r := search(t, cfg, o)
	require.Nil(t, r.Failure)
	require.Equal(t, []string{"declared", "alarmed"}, r.Untimed.UnreachedRoles)
	require.Equal(t, []string{"explore_test.alarm"}, r.Untimed.UnreachedMessages)
	require.Equal(t, []string{"live"}, r.Untimed.NotChecked)
	require.Equal(t, sim.Unseen, r.Claims[1].Verdict)

	o.Timers["heartbeat"] = 5
	require.Empty(t, search(t, cfg, o).Untimed.UnreachedMessages)
}

// wasCounting remembers that node 1 has counted to 1, which a crash makes it forget.
type wasCounting struct{ has bool }

func (w *wasCounting) Check(v sim.View) error {
	a, isUp := v.Process(1).(*actor)
	if isUp && w.has && a.count == 0 {
		return errors.New("the count went back")
	}
	w.has = w.has || isUp && a.count > 0
	return nil
}

func TestMemoryIsAPartOfTheState(t *testing.T) {
	cfg := heartbeats(-1, -1)
	cfg.Until = 1500e6
	cfg.Properties = []sim.Property{sim.Remembering("remembers", func() sim.Memory { return &wasCounting{} })}
	for _, o := range []explore.Options{{}, {Untimed: true, Timers: map[string]int{"heartbeat": 1}}} {
		r := search(t, cfg, o)
		require.NoError(t, r.Err())
		require.Nil(t, r.Pasts, "no second search")
		o.Budget.Crashes = 1
		require.ErrorContains(t, search(t, cfg, o).Err(), "the count went back")
	}
}

func TestFreshPropertyCanFailButCannotPass(t *testing.T) {
	cfg := heartbeats(-1, 3)
	cfg.Properties = []sim.Property{{Name: "fresh", Fresh: func() func(sim.View) error { return isWhole }}}
	o := explore.Options{Untimed: true, Timers: map[string]int{"heartbeat": 3}}
	require.Equal(t, sim.Violation, search(t, cfg, o).Verdict)
	cfg.New = heartbeats(-1, -1).New
	r := search(t, cfg, o)
	require.Equal(t, sim.Undecided, r.Verdict)
	require.ErrorContains(t, r.Err(), "sim.Remembering")
}

func TestFalseSymmetryIsRefused(t *testing.T) {
	o := explore.Options{Untimed: true, Symmetric: []sim.NodeID{1, 2}}
	greetsAll := actor{
		init: func(_ *actor, env *sim.Env) { env.Broadcast("hello") },
		receive: func(a *actor, _ *sim.Env, _ sim.NodeID, _ sim.Message) {
			a.count++
		},
	}
	require.NoError(t, search(t, actors(3, greetsAll), o).Err())

	favorsOne := greetsAll
	favorsOne.receive = func(a *actor, _ *sim.Env, from sim.NodeID, _ sim.Message) {
		if from != 2 {
			a.count++
		}
	}
	_, err := explore.Search(actors(3, favorsOne), o)
	require.ErrorContains(t, err, "not interchangeable: explore_test.actor.Receive(string) acts differently")

	cfg := actors(3, greetsAll)
	cfg.Properties[0].Check = func(v sim.View) error {
		first, _ := v.Process(1).(*actor)
		second, _ := v.Process(2).(*actor)
		if first != nil && second != nil && first.count == 0 && second.count == 2 {
			return errors.New("the second is ahead")
		}
		return nil
	}
	r, err := explore.Search(cfg, o)
	require.True(t, err != nil || r.Verdict == sim.Violation, "a property that tells the nodes apart must not pass")
}

func TestLimitIsUndecidedWithTheCompletedBound(t *testing.T) {
	endless := actors(3, actor{
		init: func(_ *actor, env *sim.Env) { env.After(time.Second, nil) },
		timeout: func(a *actor, env *sim.Env, _ any) {
			a.count++
			env.Broadcast(a.count)
			env.After(time.Second, nil)
		},
		receive: func(a *actor, _ *sim.Env, _ sim.NodeID, m sim.Message) { a.count += m.(int) },
	})
	for bound, o := range map[explore.Bound]explore.Options{
		explore.MemoryBound: {Untimed: true, Bounds: explore.Bounds{Memory: 2e6}},
		explore.StatesBound: {Untimed: true, Bounds: explore.Bounds{States: 20_000}},
		explore.TimeBound:   {Untimed: true, More: func(_, completed int) bool { return completed < 2 }},
	} {
		r := search(t, endless, o)
		require.Equal(t, sim.Undecided, r.Verdict)
		require.Equal(t, bound, r.Bound)
		require.Positive(t, r.Untimed.Orders[0].Completed)
		require.ErrorContains(t, r.Err(), "no violation in all runs with up to")

		cores := runtime.GOMAXPROCS(1)
		again := search(t, endless, o)
		runtime.GOMAXPROCS(cores)
		require.Equal(t, r, again)
	}
}

func TestUntimedRunsScripts(t *testing.T) {
	cfg := sim.Config{Nodes: 3, New: func(id sim.NodeID) sim.Process {
		return sim.Script(func(l *sim.Line) {
			if id != 0 {
				l.Send(0, id)
				return
			}
			var order []sim.NodeID
			for range 2 {
				from, _ := l.Receive()
				order = append(order, from)
			}
			if order[0] == 2 {
				panic("out of order")
			}
		})
	}}
	r := search(t, cfg, untimedSearch)
	require.Equal(t, sim.Panicked, r.Verdict)
	require.Contains(t, strings.Join(r.Run.Story(), "\n"), "n0 receives n2 from n2")
}

func TestUntimedReportsNondeterminism(t *testing.T) {
	calls := 0
	cfg := heartbeats(-1, -1)
	create := cfg.New
	cfg.New = func(id sim.NodeID) sim.Process {
		calls++
		a := create(id).(*actor)
		a.count = calls
		return a
	}
	require.Equal(t, sim.Nondeterminism, search(t, cfg, untimedSearch).Verdict)
}

func TestUntimedOptionsAreValidated(t *testing.T) {
	o := explore.Options{Untimed: true, Symmetric: []sim.NodeID{1, 1, 7}, Timers: map[string]int{"tick": -1}}
	o.Bounds.Depth = 5
	o.Budget.Liars = 1
	_, err := explore.Search(heartbeats(1, 1), o)
	for _, want := range []string{"n1 twice", "include n7", `kind "tick" is -1`, "Bounds.Depth", "Byzantine"} {
		require.ErrorContains(t, err, want)
	}
	_, err = explore.Search(heartbeats(1, 1), explore.Options{Bounds: explore.Bounds{Timeouts: 2}})
	require.ErrorContains(t, err, "need Untimed")
}

// The message "early" is discarded at first, and turns out to matter after "go".
func TestCounterexampleSurvivesAWrongDiscard(t *testing.T) {
	cfg := actors(2, actor{
		init: func(_ *actor, env *sim.Env) {
			if env.ID() == 0 {
				env.Send(1, "early")
				env.Send(1, "go")
			} else {
				env.After(time.Second, nil)
			}
		},
		receive: func(a *actor, _ *sim.Env, _ sim.NodeID, m sim.Message) {
			if m == "go" || a.count > 0 {
				a.count++
			}
		},
		timeout: func(a *actor, _ *sim.Env, _ any) { a.isBroken = true },
	})
	require.Equal(t, sim.Violation, search(t, cfg, untimedSearch).Verdict)
}

func TestCrashFallsBeforeTheFirstWriteOfInit(t *testing.T) {
	cfg := actors(1, actor{init: func(a *actor, env *sim.Env) {
		if env.Incarnation() == 0 {
			env.Persist("formatted", true)
		}
		_, isFormatted := env.Recall("formatted")
		a.isBroken = !isFormatted
	}})
	require.Equal(t, sim.Violation, search(t, cfg, withCrashes(1)).Verdict)
}

func TestLimitStopsTheExpansionOfOneState(t *testing.T) {
	cfg := actors(3, actor{init: func(a *actor, env *sim.Env) { a.count = env.Rand().IntN(500) }})
	r := search(t, cfg, explore.Options{Untimed: true, Bounds: explore.Bounds{States: 1000}})
	require.Equal(t, explore.StatesBound, r.Bound)
	require.Less(t, r.States, 100_000)
}

type tooHard struct{}

func (tooHard) Error() string   { return "too hard" }
func (tooHard) Undecided() bool { return true }

func TestInvariantThatGivesUpIsUndecided(t *testing.T) {
	cfg := onTimeout(func(a *actor, _ *sim.Env) { a.isBroken = true })
	cfg.Properties[0].Check = func(v sim.View) error {
		if isWhole(v) != nil {
			return tooHard{}
		}
		return nil
	}
	for _, o := range []explore.Options{{}, untimedSearch} {
		r, err := explore.Search(cfg, o)
		require.NoError(t, err)
		require.Equal(t, sim.Undecided, r.Verdict, "untimed: %v", o.Untimed)
	}
}
