package skew

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/clock"
	"lightcone/sim"
)

// slewingClock has the given error at from. The error changes at one rate until end, and at another afterward.
type slewingClock struct {
	from, end          sim.Time
	offset, slew, rate float64
	readings           *int
}

func (c slewingClock) SlewEnd() sim.Time { return c.end }

func (c slewingClock) Wall(t sim.Time) sim.Local {
	*c.readings++
	slewed := max(min(t, c.end)-c.from, 0)
	return sim.Local(t) + sim.Local(c.offset+c.slew*float64(slewed)+c.rate*float64(t-c.from))
}

// clocksView implements clockView.
type clocksView struct {
	now    sim.Time
	clocks []slewingClock
}

func (v *clocksView) Now() sim.Time                         { return v.now }
func (v *clocksView) Nodes() int                            { return len(v.clocks) }
func (v *clocksView) WallClock(id sim.NodeID) sim.WallClock { return v.clocks[id] }

// watchCorrections makes 30 random corrections for each node. It returns the number of readings too.
func watchCorrections(seed uint64, nodes int, defers bool) (w *Watch, readings int) {
	const duration = 30 * time.Second
	r := rand.New(rand.NewPCG(seed, 0))
	v := &clocksView{}
	for range nodes {
		v.clocks = append(v.clocks, slewingClock{rate: 1e-4 * r.NormFloat64(), readings: &readings})
	}
	cfg := Config{WarmUp: sim.Time(time.Second), Limit: time.Millisecond, Synchronized: true, AdjustsServer: true, Slews: true}
	if seed%2 == 0 { // without a duration, there are no evenly spaced readings
		cfg.Duration = duration
	}
	w = NewWatch(cfg)
	w.Start(v)
	if !defers {
		w.deferred = nil
	}
	for range 30 * nodes {
		v.now += sim.Time(r.IntN(3)) * sim.Time(time.Second) / sim.Time(nodes) // a third of the changes are simultaneous
		id := r.IntN(nodes)
		c := &v.clocks[id]
		offset := float64(c.Wall(v.now) - sim.Local(v.now))
		*c = slewingClock{from: v.now, offset: offset, rate: c.rate, readings: &readings}
		slewed := r.IntN(4) > 0
		if slewed {
			c.end = v.now + sim.Time(r.Int64N(int64(time.Second)))
			c.slew = 1e-4 * r.NormFloat64()
		} else {
			c.offset = 1e5 * r.NormFloat64()
			w.Observe(&sim.Event{Kind: sim.WallStepped, Node: sim.NodeID(id), Time: v.now})
		}
		w.Observe(&sim.Event{Kind: sim.Note, Node: sim.NodeID(id), Time: v.now, Value: clock.Correction{Slewed: slewed}})
		w.replaceChanged(v)
	}
	w.Finish(v)
	return w, readings
}

func TestDeferredChangesMatchReadingAllClocks(t *testing.T) {
	const tolerance = 3 // ns; every reading is rounded
	for seed := range uint64(40) {
		want, _ := watchCorrections(seed, maxColumns+1, false)
		got, _ := watchCorrections(seed, maxColumns+1, true)
		require.NotEqual(t, sim.Never, want.synced)
		require.Equal(t, want.synced, got.synced)
		require.InDelta(t, want.totals.maxSkew, got.totals.maxSkew, tolerance)
		require.InDelta(t, want.totals.maxError, got.totals.maxError, tolerance)
		require.InDelta(t, want.totals.maxSyncedSkew, got.totals.maxSyncedSkew, tolerance)
		require.InDelta(t, want.totals.maxSyncedError, got.totals.maxSyncedError, tolerance)
		require.InDelta(t, want.meanSkew(), got.meanSkew(), tolerance)
		require.InDelta(t, want.totals.last.skew(), got.totals.last.skew(), tolerance)
		require.InEpsilon(t, float64(want.totals.reached), float64(got.totals.reached), 1e-4)
	}
}

func TestReadingsGrowLinearlyWithTheNodes(t *testing.T) {
	_, few := watchCorrections(0, 50, true)
	_, many := watchCorrections(0, 500, true)
	require.Less(t, many, 12*few)
}
