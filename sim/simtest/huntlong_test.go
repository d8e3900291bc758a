package simtest

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// logWriter is a client on n0 that writes an entry every 100 ms, and replicas that exchange heartbeats. A replica compacts
// its log at some length, and that loses an entry. The run ends by itself.
type logWriter struct{ compactAt, written, log, snapshot, beats int }

func (p *logWriter) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.After(100*time.Millisecond, "write")
	}
	env.After(50*time.Millisecond, "heartbeat")
}

func (p *logWriter) Timeout(env *sim.Env, tag any) {
	env.Broadcast(tag)
	switch {
	case tag == "heartbeat" && p.beats < 5*p.compactAt:
		p.beats++
		env.After(50*time.Millisecond, tag)
	case tag == "write" && p.written < 2*p.compactAt:
		p.written++
		env.After(100*time.Millisecond, tag)
	}
}

func (p *logWriter) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if m != "write" {
		return
	}
	env.Send(from, "ack")
	p.written++
	p.log++
	if p.log == p.compactAt {
		p.snapshot += p.log - 1 // the bug
		p.log = 0
		env.Persist("snapshot", p.snapshot)
	}
}

func logWriters(compactAt int, holds func(sim.View, *logWriter) bool) sim.Config {
	return sim.Config{
		Nodes: 3,
		New:   func(sim.NodeID) sim.Process { return &logWriter{compactAt: compactAt} },
		Properties: []sim.Property{invariant(func(v sim.View) bool {
			p, up := v.Process(1).(*logWriter)
			return !up || holds(v, p)
		})},
	}
}

// failsWithin reports whether a run fails within a budget. It saves the cost of a report.
func failsWithin(t *testing.T, cfg sim.Config, o HuntOptions) bool {
	h, err := newHunter(cfg, o)
	require.NoError(t, err)
	var events uint64
	for seed := uint64(1); events < o.Events; seed++ {
		a, err := h.execute(h.trialOf(seed), watch{})
		require.NoError(t, err)
		if a.failed() {
			return true
		}
		events += a.res.Events + setupEvents
	}
	return false
}

func TestHuntFindsABugAfterManyWrites(t *testing.T) {
	noneLost := func(_ sim.View, p *logWriter) bool { return p.snapshot+p.log == p.written }
	cfg := logWriters(100, noneLost)
	require.Contains(t, quickHunt(cfg, HuntOptions{}), "violated")

	cfg.Until = sim.Time(30 * time.Second)
	require.True(t, failsWithin(t, cfg, HuntOptions{Events: 20_000}))
	cfg.Until = sim.Time(2 * time.Second)
	require.False(t, failsWithin(t, cfg, HuntOptions{Events: smallBudget}), "long runs end at Until too")

	require.True(t, failsWithin(t, logWriters(long.Size(1000, 10_000), noneLost), HuntOptions{Events: DefaultHuntEvents}))
}

func TestHuntFindsABugThatNeedsALateRestart(t *testing.T) {
	loadsSnapshot := func(v sim.View, p *logWriter) bool {
		_, saved := v.Durable(1, "snapshot")
		return !saved || p.snapshot > 0
	}
	require.True(t, failsWithin(t, logWriters(long.Size(150, 1000), loadsSnapshot), HuntOptions{Events: DefaultHuntEvents}))
}

func TestLongRunsStayWithinTheLimitsOfTheTest(t *testing.T) {
	cfg := logWriters(1000, func(sim.View, *logWriter) bool { return true })
	cfg.Limits.Events = 5000
	require.Empty(t, quickHunt(cfg, HuntOptions{}))
}

// stamper takes the time of arrival for a unique name of a message.
type stamper struct {
	counter
	last    sim.Local
	clashed bool
}

func (s *stamper) Receive(env *sim.Env, _ sim.NodeID, _ sim.Message) {
	s.clashed = s.clashed || env.Now() == s.last
	s.last = env.Now()
}

func TestHuntHasSimultaneousArrivals(t *testing.T) {
	cfg := counters(invariant(func(v sim.View) bool {
		s, up := v.Process(0).(*stamper)
		return !up || !s.clashed
	}))
	cfg.New = func(sim.NodeID) sim.Process { return &stamper{counter: counter{tick: time.Minute, last: 3}} }
	for _, o := range []HuntOptions{{}, {FIFOLinks: true}} {
		replayed, _ := huntWith(cfg, o, reproOf(t, quickHunt(cfg, o)))
		require.Contains(t, replayed, "still failing")
	}
}

// Release 946f2b96 wrote this repro, for a seed that now has a long run.
func TestReleasedReproRepeatsItsRun(t *testing.T) {
	h, err := newHunt(&fakeT{name: "TestHunt"}, counters(allArrive()), HuntOptions{FIFOLinks: true}, harness.Request{})
	require.NoError(t, err)
	c, err := h.readCase("testdata/released-hunt-repro.json")
	require.NoError(t, err)
	require.True(t, h.hunter.styleOf(c.trial.Seed).Long)
	require.False(t, c.trial.Settings.(*styled).Long)

	a, err := h.hunter.execute(c.trial, watch{})
	require.NoError(t, err)
	require.True(t, a.failed())
	require.Equal(t, c.Digest, fmt.Sprintf("%016x", a.res.Digest))
}
