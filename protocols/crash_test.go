package protocols_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/meter"
	"lightcone/internal/testkit/declaretest"
	"lightcone/internal/testkit/long"
	"lightcone/protocols"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// metered returns a world that runs a protocol with its defaults and is measured from the start. It has clients if the
// protocol serves them.
func metered(t *testing.T, e declare.Protocol) (*sim.World, *meter.Meter) {
	t.Helper()
	in, err := e.Build(e.Params(), 5)
	require.NoError(t, err)
	cfg := sim.Config{Seed: 1, Nodes: 5, New: in.New}
	if e.Serves {
		declaretest.Serve(&cfg)
	}
	w, err := sim.New(cfg)
	require.NoError(t, err)
	t.Cleanup(w.Close)
	return w, meter.New(in, w)
}

// standing lists the metrics that describe the current state rather than past events. A crash changes them immediately.
var standing = map[string]bool{"entries that differ": true, "crashes not detected": true}

// told returns the value of each metric by name, except for those in standing.
func told(m *meter.Meter) map[string]declare.Measure {
	list := map[string]declare.Measure{}
	for _, x := range m.Measures() {
		if !standing[x.Name] {
			list[x.Name] = x
		}
	}
	return list
}

// requireSame requires that every metric in one list has the same value in another, up to rounding. Counts may have
// grown if a node has just started and done something.
func requireSame(t *testing.T, want, got map[string]declare.Measure, when string, id sim.NodeID) {
	t.Helper()
	for name, m := range want {
		is := got[name]
		if is.Above && !m.Above { // the crash has started an interval
			continue
		}
		if when == "a recovery" && m.Whole == 0 && is.Value > m.Value {
			continue
		}
		for _, x := range [][2]float64{{m.Value, is.Value}, {m.Part, is.Part}, {m.Whole, is.Whole}, {float64(m.N), float64(is.N)}} {
			if !(math.Abs(x[0]-x[1]) <= 1e-9*math.Abs(x[0])) && !(math.IsNaN(x[0]) && math.IsNaN(x[1])) {
				t.Fatalf("%s: %q is %+v after %s of %v, want %+v", t.Name(), name, is, when, id, m)
			}
		}
	}
}

// No counts are lost with a process. For every protocol and node, the metrics are unchanged at the instant of a crash
// and at the instant of recovery.
func TestMeasuresSurviveACrash(t *testing.T) {
	for _, e := range protocols.Catalog() {
		t.Run(e.Name, func(t *testing.T) {
			for id := sim.NodeID(0); id < 5 || e.Serves && id < 8; id++ {
				w, m := metered(t, e)
				require.NoError(t, w.RunUntil(sim.Time(1905*time.Millisecond)))
				want, clients := told(m), m.Clients()
				declaretest.Act(t, w, sim.Crash{Node: id})
				requireSame(t, want, told(m), "a crash", id)
				clients.Unknown += m.Clients().Unknown - clients.Unknown // the client's operations in flight
				require.Equal(t, clients, m.Clients())
				declaretest.Act(t, w, sim.Recover{Node: id})
				requireSame(t, want, told(m), "a recovery", id)
			}
		})
	}
}

// After a late or permanent crash, the counts only grow, and end close to those of the same run without the crash.
func TestMeasuresGoOnAfterACrash(t *testing.T) {
	long.Only(t, "crashes each node of every protocol")
	for _, e := range protocols.Catalog() {
		t.Run(e.Name, func(t *testing.T) {
			const crash, end = sim.Time(1905 * time.Millisecond), sim.Time(2 * time.Second)
			w, m := metered(t, e)
			require.NoError(t, w.RunUntil(crash))
			before := told(m)
			require.NoError(t, w.RunUntil(end))
			whole := told(m)
			for id := range sim.NodeID(5) {
				for _, forGood := range []bool{false, true} {
					w, m := metered(t, e)
					require.NoError(t, w.RunUntil(crash))
					declaretest.Act(t, w, sim.Crash{Node: id})
					if !forGood {
						declaretest.Act(t, w, sim.Recover{Node: id})
					}
					require.NoError(t, w.RunUntil(end))
					got := told(m)
					for name, want := range whole {
						if want.Whole == 0 && want.Value >= before[name].Value {
							require.GreaterOrEqual(t, got[name].Value, before[name].Value, "%q after a crash of %v", name, id)
						} else if want.Value > 0 && !(e.Name == "lamport-mutex" && math.IsNaN(got[name].Value)) { // an entry is in progress
							require.InEpsilon(t, want.Value, got[name].Value, 0.15, "%q after a crash of %v", name, id)
						}
					}
				}
			}
		})
	}
}
