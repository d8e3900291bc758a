package sim_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestADiskThatLies(t *testing.T) {
	for name, disk := range map[string]sim.Disk{"at once": nil, "later": testDisk{latency: unit, fate: sim.WriteGone}} {
		t.Run(name, func(t *testing.T) {
			w, rec := writing(t, disk)
			write(t, w, "old")
			require.NoError(t, w.Act(sim.LoseWrites{Node: 1, P: 1, Max: 1}))
			write(t, w, "lost")
			require.Len(t, rec.of(sim.Durable), 2, "it said that it was durable")
			require.Equal(t, "start with old true", reboot(t, w, rec))
			write(t, w, "new")
			require.Equal(t, "start with new true", reboot(t, w, rec), "only one is lost")
		})
	}
}

func TestALaterWriteSavesALostOne(t *testing.T) {
	w, rec := writing(t, nil)
	require.NoError(t, w.Act(sim.LoseWrites{Node: 1, P: 1, Max: 1}))
	write(t, w, "lost")
	write(t, w, "good")
	require.Equal(t, "start with good true", reboot(t, w, rec))
	require.Empty(t, rec.of(sim.WriteLost))
}

func TestATornWriteIsFoundAfterTheCrash(t *testing.T) {
	w, rec := writing(t, nil)
	require.NoError(t, w.Act(sim.TearWrites{Node: 1, P: 1}))
	write(t, w, "whole")
	require.Contains(t, reboot(t, w, rec), "{")
	v, ok := w.View().Durable(1, "x")
	require.True(t, ok)
	require.IsType(t, sim.Torn{}, v)
}

func TestNothingLeavesBeforeThereIsRoom(t *testing.T) {
	for _, radix := range []bool{false, true} {
		for name, disk := range map[string]sim.Disk{"at once": nil, "later": testDisk{latency: unit, fate: sim.WriteGone}} {
			t.Run(fmt.Sprint(name, radix), func(t *testing.T) {
				w, rec := writing(t, disk)
				if radix {
					sim.UseRadix(w)
				}
				require.NoError(t, w.Act(sim.FullDisk{Name: "f", Node: 1}))
				write(t, w, "a")
				write(t, w, "b")
				require.Empty(t, rec.of(sim.Durable))
				require.Len(t, rec.of(sim.Note), 2, "the two starts: no acknowledgement")
				f, err := w.Fork()
				require.NoError(t, err)
				require.NoError(t, w.Act(sim.Heal{Name: "f"}))
				require.NoError(t, w.RunUntil(w.Now().Add(4*unit)))
				require.Len(t, rec.of(sim.Durable), 2)
				require.Len(t, rec.of(sim.Note), 4)
				require.NoError(t, f.Act(sim.Crash{Node: 1}))
				require.EqualValues(t, 2, f.View().Stats().Unsent)
				_, ok := f.View().Durable(1, "x")
				require.False(t, ok, "a crash loses what waits")
			})
		}
	}
}

// After a lost write, a crash exposes the previous write, even if that write is torn.
func TestALostWriteDoesNotMendATornOne(t *testing.T) {
	w, rec := writing(t, nil)
	write(t, w, "old")
	require.NoError(t, w.Act(sim.TearWrites{Node: 1, P: 1, Max: 1}))
	write(t, w, "torn")
	require.NoError(t, w.Act(sim.LoseWrites{Node: 1, P: 1, Max: 1}))
	write(t, w, "lost")
	reboot(t, w, rec)
	v, _ := w.View().Durable(1, "x")
	require.IsType(t, sim.Torn{}, v)
	require.Len(t, rec.of(sim.WriteLost), 2)
}

func TestASlowDiskTakesItsTime(t *testing.T) {
	w, rec := writing(t, testDisk{latency: unit})
	require.NoError(t, w.Act(sim.SlowDisk{Name: "s", Node: 1, Factor: 3}))
	write(t, w, "a")
	require.Equal(t, []sim.Time{at(4)}, times(rec.of(sim.Durable)), "one unit on the way and three on the disk")
}

func TestDisksAreLostRestoredAndRot(t *testing.T) {
	w, rec := writing(t, nil)
	write(t, w, "old")
	require.NoError(t, w.Act(sim.Backup{Node: 1}))
	write(t, w, "new")
	require.NoError(t, w.Act(sim.OldDisk{Node: 1}))
	require.Equal(t, "start with old true", reboot(t, w, rec))
	require.NoError(t, w.Act(sim.Rot{Node: 1, Undetected: true}))
	v, _ := w.View().Durable(1, "x")
	require.NotEqual(t, "old", v)
	require.Len(t, v, 3)
	require.Equal(t, fmt.Sprintf("start with %v true", v), reboot(t, w, rec))
	require.NoError(t, w.Act(sim.Rot{Node: 1, Key: "x"}))
	v, _ = w.View().Durable(1, "x")
	require.IsType(t, sim.Torn{}, v)
	require.NoError(t, w.Act(sim.LoseDisk{Node: 1}))
	require.Equal(t, "start with <nil> false", reboot(t, w, rec))
}
