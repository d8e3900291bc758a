package slow

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/text/progress"
	"lightcone/sim"
)

// These tests pass time on the fake clock of package synctest.

type (
	ping  struct{}
	alarm uint8
)

// costs gives the real time that each piece of code takes in a run.
type costs struct {
	init, receive, timeout, property, observer time.Duration

	rounds int
	tag    func(round int) any // nil means "beat"
}

// pinger pings itself in each round.
type pinger struct {
	costs
	round int
}

func (p *pinger) Init(env *sim.Env) {
	time.Sleep(p.init)
	p.startRound(env)
}

func (p *pinger) startRound(env *sim.Env) {
	if p.round == p.rounds {
		return
	}
	p.round++
	var tag any = "beat"
	if p.tag != nil {
		tag = p.tag(p.round)
	}
	env.After(time.Millisecond, tag)
}

func (p *pinger) Timeout(env *sim.Env, _ any) {
	env.Send(env.ID(), ping{})
	time.Sleep(p.timeout)
}

func (p *pinger) Receive(env *sim.Env, _ sim.NodeID, _ sim.Message) {
	time.Sleep(p.receive)
	p.startRound(env)
}

// run returns a run of two pingers, which stores its digest unless that is nil.
func (c costs) run(digest *uint64) Execute {
	return func(ctx context.Context) error {
		cfg := sim.Config{Nodes: 2, New: func(sim.NodeID) sim.Process { return &pinger{costs: c} }}
		cfg.Properties = []sim.Property{{Name: "agree", Check: func(sim.View) error {
			time.Sleep(c.property)
			return nil
		}}}
		cfg.Observers = []sim.Observer{sim.ObserverFunc(func(*sim.Event) { time.Sleep(c.observer) })}
		probe := ProbeIn(ctx)
		probe.Attach(&cfg)
		world, err := sim.New(cfg)
		if err != nil {
			return err
		}
		result := world.Run()
		if stopped := probe.Err(); stopped != nil {
			return stopped
		}
		if digest != nil {
			*digest = result.Digest
		}
		return result.Err
	}
}

func newWatch() *Watch {
	start := time.Now()
	return &Watch{
		Name:   "hunt",
		Limit:  DefaultLimit,
		Clock:  func() time.Duration { return time.Since(start) },
		Advice: func(property string) string { return "fix " + property },
	}
}

var (
	quick   = costs{rounds: 10}
	endless = costs{rounds: 1_000_000, receive: time.Second}
)

func TestReportNamesWhatTakesTheTime(t *testing.T) {
	const s = time.Second
	// Each of the two nodes has one Init, and five calls of Receive and of Timeout. The property is checked after all 22.
	tests := map[string]struct {
		costs
		want string
	}{
		"Init":         {costs{init: 9 * s, property: s / 11}, "Init took 90 % of the time, in 2 calls"},
		"Receive":      {costs{receive: 4 * s, timeout: s}, "Receive of slow.ping took 80 % of the time, in 10 calls"},
		"Timeout":      {costs{timeout: s}, `Timeout of "beat" took 100 % of the time, in 10 calls`},
		"constant tag": {costs{timeout: s, tag: func(int) any { return alarm(7) }}, "Timeout of slow.alarm(7) took 100 % of the time, in 10 calls"},
		"numbered tag": {costs{timeout: s, tag: func(n int) any { return n }}, "Timeout of int took 100 % of the time, in 10 calls"},
		"many tags":    {costs{timeout: s, tag: func(n int) any { return strings.Repeat("x", n) }}, "Timeout took 100 % of the time, in 10 calls"},
		"property":     {costs{property: s}, `property "agree" took 100 % of the time, in 22 calls; fix agree`},
		"two handlers": {costs{receive: 2 * s, timeout: 3 * s},
			`Timeout of "beat" took 60 % of the time, in 10 calls; Receive of slow.ping took 40 % of the time, in 10 calls`},
		"observer": {costs{observer: s, timeout: s / 10}, "no single handler or property took much of the time"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWatch()
				test.rounds = 5
				require.NoError(t, w.Run(t.Context(), 1, test.run(nil), nil))
				report, _ := w.Slowest()
				require.Equal(t, test.want, report.Cause)
			})
		})
	}
}

func TestSlowRunIsAnnouncedAndThenAbandoned(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		w := newWatch()
		w.Progress = &progress.Line{Out: &out}
		require.NoError(t, w.Run(t.Context(), 1, quick.run(nil), nil))
		require.ErrorIs(t, w.Run(t.Context(), 2, endless.run(nil), nil), ErrAbandoned)
		require.Regexp(t, `^hunt: seed 2 is slow, and has run for [56]s: Receive .*\nhunt: seed 2 was abandoned after 3[01]s: Receive .*\n$`, out.String())

		require.ErrorIs(t, w.Run(t.Context(), 3, endless.run(nil), nil), ErrAbandoned)
		later, _ := w.Report(3)
		require.InDelta(t, 5, later.Took.Seconds(), 1, "the hunt is undecided anyway")
	})
}

func TestSlowFirstRunIsComparedWithAnotherSeed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		require.ErrorIs(t, newWatch().Run(t.Context(), 1, endless.run(nil), quick.run(nil)), ErrAbandoned)
	})
}

func TestRunsThatAreNotAbandoned(t *testing.T) {
	long := costs{rounds: 100, receive: time.Second}
	short := costs{rounds: 1, receive: time.Second}
	tests := map[string]func(context.Context, *Watch) error{
		"all runs are long": func(ctx context.Context, w *Watch) (err error) {
			for seed := uint64(1); seed <= 3 && err == nil; seed++ {
				err = w.Run(ctx, seed, long.run(nil), long.run(nil))
			}
			return err
		},
		"a long run has the usual pace": func(ctx context.Context, w *Watch) error {
			return w.Run(ctx, 1, long.run(nil), short.run(nil))
		},
		"there is one seed": func(ctx context.Context, w *Watch) error { return w.Run(ctx, 1, long.run(nil), nil) },
		"there is no limit": func(ctx context.Context, w *Watch) error {
			w.Limit = 0
			_ = w.Run(ctx, 1, quick.run(nil), nil)
			return w.Run(ctx, 2, long.run(nil), nil)
		},
	}
	for name, hunt := range tests {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { require.NoError(t, hunt(t.Context(), newWatch())) })
		})
	}
}

func TestRunAtTheUsualPaceIsMadeOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWatch()
		usual := costs{rounds: 100, receive: time.Second}
		require.NoError(t, w.Run(t.Context(), 1, usual.run(nil), nil))
		start := time.Now()
		require.NoError(t, w.Run(t.Context(), 2, usual.run(nil), nil))
		require.Equal(t, 2*100*time.Second, time.Since(start))
		_, isTimed := w.Report(2)
		require.False(t, isTimed)
	})
}

func TestTimingKeepsTheDigest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := costs{rounds: 5, receive: time.Second}
		var plain, timed uint64
		require.NoError(t, c.run(&plain)(t.Context()))
		w := newWatch()
		require.NoError(t, w.Run(t.Context(), 1, c.run(&timed), nil))
		_, isTimed := w.Report(1)
		require.True(t, isTimed)
		require.Equal(t, plain, timed)
	})
}
