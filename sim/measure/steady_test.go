package measure_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/idle"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// Two servers are steady once both have been up, connected and free of faults for two seconds.
func TestSteady(t *testing.T) {
	plan := sim.Schedule{
		at(5, sim.Crash{Node: 0}), at(8, sim.Recover{Node: 0}),
		at(12, apart), at(13, sim.Heal{Name: "apart"}),
		at(17, sim.Slow{Node: 2, Factor: 3, Name: "s"}), at(20, sim.Heal{Name: "s"}),
		at(24, sim.Crash{Node: 3}), // not a server
		at(26, sim.Disturb{Name: "d", Loss: .5}), at(28, sim.Heal{Name: "d"}),
	}
	for now, want := range map[float64]string{
		1: "", 2: "01 02 12", 4.9: "01 02 12", 5: "12", 9.9: "12", 10: "01 02 12", 12.5: "01 02", 14.9: "01 02", 15: "01 02 12",
		18: "01", 21.9: "01", 22: "01 02 12", 25: "01 02 12", 27: "", 29.9: "", 30: "01 02 12",
	} {
		s := measure.NewSteady(3)
		w, err := sim.New(sim.Config{Nodes: 4, New: idle.New, Until: sim.Time(now * float64(sec)), Faults: []sim.Fault{plan}, Observers: []sim.Observer{s},
			Properties: []sim.Property{{Name: "look", Check: func(v sim.View) error { s.Look(v); return nil }}}})
		require.NoError(t, err)
		require.NoError(t, w.Run().Err)
		got := ""
		for _, p := range [][2]sim.NodeID{{0, 1}, {0, 2}, {1, 2}} {
			if s.For(p[0], p[1], w.Now(), 2*time.Second) {
				got += " " + p[0].String()[1:] + p[1].String()[1:]
			}
		}
		require.Equal(t, want, got[min(1, len(got)):], "at %v s", now)
	}
}

// Quiet holds once no fault has started or ended for a while, even if some are still active. Faults on clients are
// ignored.
func TestQuiet(t *testing.T) {
	plan := sim.Schedule{at(5, sim.Slow{Node: 2, Factor: 3, Name: "s"}), at(12, sim.Slow{Node: 3, Factor: 3, Name: "c"})}
	s := measure.NewSteady(3)
	w, err := sim.New(sim.Config{Nodes: 4, New: idle.New, Until: sim.Time(20 * sec), Faults: []sim.Fault{plan}, Observers: []sim.Observer{s}})
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
	require.True(t, s.Quiet(sim.Time(8*sec), 3*time.Second))
	require.False(t, s.Quiet(sim.Time(8*sec), 4*time.Second))
	require.True(t, s.Troubled(2))
	require.True(t, s.Troubled(3))
	require.False(t, s.Troubled(0))
}
