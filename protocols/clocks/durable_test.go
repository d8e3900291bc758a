package clocks_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/clocks"
	"lightcone/protocols/traffic"
	"lightcone/sim"
)

// regress runs traffic on nodes that have a slow disk, crash and recover. It counts the events after a crash whose
// stamp, by any logical clock, is not later than a stamp that the node sent before the crash.
func regress(t *testing.T, seed uint64, durable bool) (regressed, crashes, lost int) {
	t.Helper()
	params := traffic.Params{Interval: 10 * time.Millisecond, LocalShare: 0.3, Durable: durable}
	var faults sim.Schedule
	for i := range sim.Time(20) {
		at := sim.Time(40*time.Millisecond)*(i+1) + i*i*100_000
		id := sim.NodeID(i % 3)
		faults = append(faults, sim.At{Time: at, Action: sim.CrashDuring{Node: id, After: int(i) % 4}},
			sim.At{Time: at + sim.Time(25*time.Millisecond), Action: sim.Recover{Node: id}})
	}
	told := map[sim.NodeID]clocks.Stamp{} // the last stamp that a node sent
	after := map[sim.NodeID]bool{}        // the node has crashed since then
	w, err := sim.New(sim.Config{
		Seed: seed, Nodes: 3, Strict: true, Until: sim.Time(time.Second), Faults: []sim.Fault{faults},
		New:        func(id sim.NodeID) sim.Process { return clocks.New(id, 3, params) },
		Disk:       sim.LatentDisk{Min: time.Millisecond, Max: 8 * time.Millisecond, Kept: 0.2, Torn: 0.4},
		Properties: traffic.Properties[clocks.Stamp](),
		Observers: []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
			switch {
			case e.Kind == sim.Crashed:
				crashes++
				after[e.Node] = true
			case e.Kind == sim.WriteLost:
				lost++
			case e.Kind == sim.Send:
				told[e.Node] = e.Value.(traffic.Message[clocks.Stamp]).Stamp
			case e.Kind == sim.Note && after[e.Node]:
				before, now := told[e.Node], e.Value.(clocks.Stamp)
				if !(before.Lamport.Time < now.Lamport.Time && before.Vector.Before(now.Vector) && before.HLC.Before(now.HLC)) {
					regressed++
				}
				after[e.Node] = false
			}
		})},
	})
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
	return regressed, crashes, lost
}

// A stamp is durable before it is sent, so neither a crash in the middle of a handler nor a torn write can move a clock
// behind a value that other nodes have seen.
func TestDurableClocksSurviveCrashes(t *testing.T) {
	var volatileRegressed int
	for seed := range uint64(20) {
		regressed, crashes, lost := regress(t, seed, true)
		require.Zero(t, regressed, "seed %d", seed)
		require.NotZero(t, crashes, "seed %d: nothing was tested", seed)
		require.NotZero(t, lost, "seed %d: no write was lost: nothing was tested", seed)
		regressed, _, _ = regress(t, seed, false)
		volatileRegressed += regressed
	}
	require.NotZero(t, volatileRegressed, "volatile clocks did not go back either: nothing was tested")
}
