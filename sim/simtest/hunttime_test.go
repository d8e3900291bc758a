package simtest

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/published"
	"lightcone/sim"
	"lightcone/sim/property"
)

// failover counts ticks, as libraries with a Tick method do. Node 0 leads and sends heartbeats. Node 1 promotes itself after
// a second of silence, so any partition of a second gives two leaders.
type failover struct {
	perSecond    int  // ticks
	perHeartbeat int  // ticks
	announces    bool // the promotion has a visible effect
	gossips      bool // the backups send at every tick

	ticks int
	leads bool
}

func (p *failover) Init(env *sim.Env) {
	p.leads = env.ID() == 0
	env.After(time.Second/time.Duration(p.perSecond), "tick")
}

func (p *failover) Receive(_ *sim.Env, from sim.NodeID, _ sim.Message) {
	if from == 0 {
		p.ticks = 0
	}
}

func (p *failover) Timeout(env *sim.Env, _ any) {
	env.After(time.Second/time.Duration(p.perSecond), "tick")
	p.ticks++
	if env.ID() == 0 && p.ticks >= p.perHeartbeat {
		p.ticks = 0
		env.Broadcast("heartbeat")
	}
	if env.ID() != 0 && p.gossips {
		env.Send(0, "gossip")
	}
	if env.ID() == 1 && p.ticks == p.perSecond {
		p.leads = true
		if p.announces {
			env.Note("promoted")
		}
	}
}

func failoverWith(ticks int) failover { return failover{perSecond: ticks, perHeartbeat: ticks / 5} }

func (p failover) config(properties ...sim.Property) sim.Config {
	return sim.Config{Nodes: 3, New: func(sim.NodeID) sim.Process { return new(p) }, Properties: properties}
}

func backupLeads(v sim.View) bool {
	p, up := v.Process(1).(*failover)
	return up && p.leads
}

func onlyOneLeads() sim.Property {
	return invariant(func(v sim.View) bool { return !backupLeads(v) || !v.Up(0) })
}

func someNodeLeads() sim.Property {
	return sim.Property{Name: "some leader", Mode: sim.Eventually, Check: func(v sim.View) error {
		if v.Up(0) || backupLeads(v) {
			return nil
		}
		return errors.New("nobody leads")
	}}
}

// failingSeeds returns how many of the first seeds of a hunt fail.
func failingSeeds(t *testing.T, cfg sim.Config, o HuntOptions, seeds uint64) (failed int) {
	h, err := newHunter(cfg, o)
	require.NoError(t, err)
	for seed := range seeds {
		a, err := h.execute(h.trialOf(seed), watch{})
		require.NoError(t, err)
		if a.failed() {
			failed++
		}
	}
	return failed
}

func TestTicksHunt(t *testing.T) {
	for _, ticks := range long.Size([]int{200}, []int{10, 100, 200, 1000}) {
		// The hunt shows the failing seed that minimizes best, so the budget must buy as many runs with many ticks.
		o := HuntOptions{Events: 2_000 * uint64(max(ticks, 200))}
		report, _ := huntWith(failoverWith(ticks).config(onlyOneLeads()), o, harness.Request{})
		require.Contains(t, report, "violated", "%d ticks", ticks)
		require.Equal(t, 1, remaining(t, report), report)
	}
}

func TestTicksDoNotChangeTheShareOfFailingRuns(t *testing.T) {
	seeds := long.Size[uint64](100, 2000)
	coarse := failingSeeds(t, failoverWith(10).config(onlyOneLeads()), HuntOptions{}, seeds)
	fine := failingSeeds(t, failoverWith(100).config(onlyOneLeads()), HuntOptions{}, seeds)
	t.Logf("of %d seeds, %d fail with 10 ticks and %d with 100", seeds, coarse, fine)
	require.Less(t, max(coarse, fine), 3*min(coarse, fine))
}

// The takeover is certain, one second after node 0 stops for good.
func TestTicksLiveness(t *testing.T) {
	o := HuntOptions{NoRestarts: true, NeverCrash: []sim.NodeID{1, 2}, Events: long.Size[uint64](200_000, 1_000_000)}
	for _, ticks := range []int{10, 200, 1000} {
		report, log := huntWith(failoverWith(ticks).config(someNodeLeads()), o, harness.Request{})
		require.Empty(t, report, "%d ticks", ticks)
		require.Contains(t, log, "time scale: 200ms, counted in ticks")
	}
}

func TestTicksWithAVisibleTimeout(t *testing.T) {
	for _, p := range []failover{
		{perSecond: 10, perHeartbeat: 1, announces: true},
		{perSecond: 100, perHeartbeat: 10, announces: true},
		{perSecond: 100, perHeartbeat: 1, announces: true, gossips: true},
	} {
		h, err := newHunter(p.config(), HuntOptions{})
		require.NoError(t, err)
		require.InDelta(t, 1, h.profile.Long.Seconds(), 0.11, "the silence begins up to a heartbeat before the cut: %+v", p)
	}
}

func TestTicksAreNotSeenInRealTimers(t *testing.T) {
	long.Only(t, "learns the timers of several protocols")
	for _, b := range published.Bugs() {
		h, err := newHunter(b.Broken, HuntOptions{})
		require.NoError(t, err)
		require.False(t, h.profile.CountsTicks, "%s has the scale %v and the timers %v", b.Name, h.profile.Long, h.profile.Timers)
	}
}

func TestTimeScaleRevealsAnInvisibleTimeout(t *testing.T) {
	p := failover{perSecond: 500, perHeartbeat: 1}
	require.Zero(t, failingSeeds(t, p.config(onlyOneLeads()), HuntOptions{}, 10))
	require.Positive(t, failingSeeds(t, p.config(onlyOneLeads()), HuntOptions{TimeScale: time.Second}, 10))

	cfg := failoverWith(10).config(property.NoPanics())
	_, log := huntWith(cfg, HuntOptions{TimeScale: time.Second}, harness.Request{Runs: 1})
	require.Contains(t, log, "time scale: 1s, from HuntOptions.TimeScale")
	for _, bad := range []time.Duration{-time.Second, 10, 1 << 62} {
		require.Contains(t, quickHunt(cfg, HuntOptions{TimeScale: bad}), fmt.Sprintf("HuntOptions.TimeScale is %v, want", bad))
	}
}

func TestLivenessFailureSaysWhetherSettleHelps(t *testing.T) {
	cfg := failoverWith(10).config(someNodeLeads())
	cfg.Until = sim.Time(50 * time.Millisecond)
	cfg.Faults = []sim.Fault{sim.Schedule{{Time: 1, Action: sim.Crash{Node: 0}}}}
	o := HuntOptions{NoRestarts: true, NeverCrash: []sim.NodeID{1, 2}, Settle: 100 * time.Millisecond}
	require.Regexp(t, `the run passes if it gets .* raise HuntOptions.Settle`, quickHunt(cfg, o))

	cfg.Properties[0].Check = func(sim.View) error { return errors.New("never") }
	require.Regexp(t, `still violated .* raise HuntOptions.Settle`, quickHunt(cfg, o))

	cfg.New = func(sim.NodeID) sim.Process { return &depositor{} }
	report := quickHunt(cfg, o)
	require.Contains(t, report, "never")
	require.NotContains(t, report, "Settle", "the protocol has stopped")
}

func TestSettleIsShorterWhenTicksMakeItExpensive(t *testing.T) {
	long.Only(t, "runs with many ticks")
	waited := func(ticks int, o HuntOptions) time.Duration {
		h, err := newHunter(failoverWith(ticks).config(someNodeLeads()), o)
		require.NoError(t, err)
		h.cfg.Properties[0].Check = func(sim.View) error { return errors.ErrUnsupported }
		trial := h.trialOf(1)
		trial.Until = 1
		a, err := h.execute(trial, watch{})
		require.NoError(t, err)
		return a.res.Now.Sub(a.end)
	}
	const scale = 200 * time.Millisecond
	require.Greater(t, waited(10, HuntOptions{}), 100*scale)
	require.InDelta(t, 35, float64(waited(1000, HuntOptions{})/scale), 15, "20,000 events last 33 times the scale")
	require.Greater(t, waited(1000, HuntOptions{Settle: 100 * scale}), 100*scale)
}
