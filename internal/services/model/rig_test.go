package services_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	sv "lightcone/internal/services/model"
	"lightcone/models/dist"
	"lightcone/sim"
)

const milli = time.Millisecond

func fixed(ms float64) sv.Law  { return dist.Constant{Value: float64(ms * 1e6)} }
func spread(ms float64) sv.Law { return dist.Exponential{Mean: float64(ms * 1e6)} }

// stream issues n operations in an open loop, or forever if n is 0. Each uses a random key, and is a write with a given
// probability.
type stream struct {
	gap    sv.Law
	n      uint64
	keys   int
	writes float64
}

func (s stream) Next(n uint64, r *sim.Rand) (sv.Ask, bool) {
	return sv.Ask{Wait: time.Duration(s.gap.Sample(r)), Open: true, Key: uint32(r.IntN(max(s.keys, 1))), Write: r.Bool(s.writes)}, s.n == 0 || n < s.n
}

// script issues exactly the listed operations.
type script []sv.Ask

func (s script) Next(n uint64, _ *sim.Rand) (sv.Ask, bool) {
	if int(n) >= len(s) {
		return sv.Ask{}, false
	}
	return s[n], true
}

func oneRead() sv.Workload { return script{{}} }

func inOrder(calls ...sv.Call) (steps []sv.Step) {
	for _, c := range calls {
		steps = append(steps, sv.Step{Calls: []sv.Call{c}})
	}
	return steps
}

// rig is a system on a network without delay.
type rig struct {
	sv.System
	cfg sim.Config
}

func rigOf(asks sv.Workload, list ...sv.Service) *rig {
	return &rig{sv.System{Services: list, Users: sv.Users{Asks: []sv.Workload{asks}}}, sim.Config{Network: sim.ConstantDelay(0)}}
}

func (g *rig) at(ms time.Duration, a sim.Action) *rig {
	g.cfg.Faults = append(g.cfg.Faults, sim.Schedule{{Time: sim.Time(ms * milli), Action: a}})
	return g
}

func (g *rig) until(ms time.Duration) *rig {
	g.cfg.Until = sim.Time(ms * milli)
	return g
}

func (g *rig) world(t testing.TB) (*sv.Model, *sim.World) {
	m, err := sv.New(g.System)
	require.NoError(t, err)
	m.Configure(&g.cfg)
	w, err := sim.New(g.cfg)
	require.NoError(t, err)
	return m, w
}

// ran holds a record and the sum of all its periods.
type ran struct {
	sv.Period
	record   *sv.Record
	result   *sim.Result
	violated []string
}

// run requires all checks to pass, unless a bug is planted.
func (g *rig) run(t testing.TB) ran {
	m, w := g.world(t)
	b := m.Books(w, g.cfg.Until)
	b.Paths = true
	r := ran{result: w.Run()}
	if e, ok := r.result.Err.(*sim.Error); ok {
		t.Fatal(e, "\n", e.Stack)
	}
	r.record = b.Record()
	r.Period = sv.Sum(r.record.Periods)
	for _, c := range r.record.Checks {
		if !c.Holds {
			require.NotEmpty(t, g.Bug, "seed %d: %v", g.cfg.Seed, c)
			r.violated = append(r.violated, c.Name)
		}
	}
	return r
}

func (r ran) longest() time.Duration { return r.Users.Latency.Quantile(1) }

func (r ran) marks(kind sv.MarkKind) (times []time.Duration) {
	for _, m := range r.record.Marks {
		if m.Kind == kind {
			times = append(times, time.Duration(m.Time)/milli)
		}
	}
	return times
}
