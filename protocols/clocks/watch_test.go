package clocks_test

import (
	"math/big"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/clocks"
	"lightcone/protocols/traffic"
	"lightcone/sim"
)

// closure independently records the stamped events, each with a bit set of all the events that happened before it.
type closure struct {
	events []closed
	last   map[sim.NodeID]*big.Int
	sends  map[uint64]*big.Int
	from   map[sim.NodeID]*big.Int // the causal past of the message that just arrived
	open   map[sim.NodeID]uint64   // the send that will be the node's next event
}

type closed struct {
	node sim.NodeID
	s    clocks.Stamp
	past *big.Int
}

func (c *closure) Observe(e *sim.Event) {
	switch v := e.Value.(type) {
	case traffic.Message[clocks.Stamp]:
		if e.Kind == sim.Send {
			c.open[e.Node] = e.ID
		} else if e.Kind == sim.Deliver {
			c.from[e.Node] = c.sends[e.Link]
		}
	case clocks.Stamp:
		past := new(big.Int)
		if l := c.last[e.Node]; l != nil {
			past.Or(past, l)
		}
		if f := c.from[e.Node]; f != nil {
			past.Or(past, f)
		}
		c.events = append(c.events, closed{e.Node, v, new(big.Int).Set(past)})
		past.SetBit(past, len(c.events)-1, 1)
		c.last[e.Node], c.from[e.Node] = past, nil
		if id := c.open[e.Node]; id != 0 {
			c.sends[id], c.open[e.Node] = past, 0
		}
	}
}

// This test compares the clocks with true causality over all pairs of events in a run. The vector clock is exact. The
// Lamport and hybrid clocks respect happened-before, and the wall clock inverts some pairs. The converse fails for the
// Lamport clock, which orders concurrent events. A Watch gets the same counts without examining each pair.
func TestWhatEachClockTells(t *testing.T) {
	c := &closure{last: map[sim.NodeID]*big.Int{}, sends: map[uint64]*big.Int{}, from: map[sim.NodeID]*big.Int{}, open: map[sim.NodeID]uint64{}}
	watch := clocks.NewWatch(4, func(_, _ sim.NodeID, d time.Duration) float64 { // the delay distribution of jitter
		return min(1, max(0, float64(d-time.Millisecond)/float64(29*time.Millisecond)))
	})
	cfg := clocksConfig()
	cfg.Until = sim.Time(6 * time.Second)
	cfg.New = func(id sim.NodeID) sim.Process {
		return clocks.New(id, cfg.Nodes, traffic.Params{Interval: 50 * time.Millisecond, LocalShare: 0.25})
	}
	cfg.Observers = []sim.Observer{c, watch}
	w, err := sim.New(cfg)
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
	want := clocks.Pairs{Events: len(c.events)}
	for j, b := range c.events {
		for i, a := range c.events {
			if a.node == b.node {
				continue
			}
			if a.s.Lamport.Time < b.s.Lamport.Time {
				want.Ordered++
			}
			before := b.past.Bit(i) == 1
			require.Equal(t, before, a.s.Vector.Before(b.s.Vector), "events %d and %d", i, j)
			if !before {
				continue
			}
			want.Causal++
			if a.s.Wall > b.s.Wall {
				want.Inverted++
			}
			if a.s.Lamport.Time >= b.s.Lamport.Time {
				want.Lamport++
			}
			if !a.s.HLC.Before(b.s.HLC) {
				want.Hybrid++
			}
		}
	}
	require.NotZero(t, want.Inverted, "nothing was inverted: the test shows nothing")
	require.NotZero(t, want.Ordered-want.Causal, "nothing was concurrent and ordered: the test shows nothing")
	require.Zero(t, want.Lamport+want.Hybrid)
	require.Equal(t, want, watch.Pairs())

	var all clocks.Inversions
	for _, m := range watch.Messages(w.Now()) {
		all.Add(m)
	}
	require.NotZero(t, all.Inverted)
	require.LessOrEqual(t, all.Deviation(), 4.0, "%d inverted, expected %.1f", all.Inverted, all.Mean)
}
