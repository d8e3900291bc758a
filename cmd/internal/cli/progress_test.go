package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/sweep/batch"
	"lightcone/sim"
)

const longRaft = `protocol: raft
nodes: 3
duration: 1h
clients: {count: 1, timeout: 100ms, workload: {think: 10ms}}
`

func planOf(t *testing.T, yaml string) *scenario.Plan {
	t.Helper()
	file := filepath.Join(t.TempDir(), "long.yaml")
	require.NoError(t, os.WriteFile(file, []byte(yaml), 0o644))
	s, _, err := experiments.Catalog().Open(file)
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	return p
}

// overseerOf returns a run monitor on a fake terminal. The test controls its clock and memory readings.
func overseerOf(out *bytes.Buffer, free, held *uint64, now *time.Time) *RunMonitor {
	return &RunMonitor{memory: &memory{free: *free, source: chosenLimit, Runs: 1, live: func() uint64 { return *held }}, err: out, ShowsProgress: true,
		clock: func() time.Time { return *now }, began: *now}
}

// Progress is shown only for a run that takes more than a second, and is erased at the end.
func TestProgressOfARun(t *testing.T) {
	t.Setenv("GOGC", "100") // keep the test process's GC settings
	p := planOf(t, longRaft)
	var out bytes.Buffer
	free, held, now := uint64(0), uint64(0), time.Unix(0, 0)
	o := overseerOf(&out, &free, &held, &now)
	now = now.Add(900 * time.Millisecond)
	require.NoError(t, o.Look(p, sim.Time(time.Minute), 1e6))
	o.End()
	require.Empty(t, out.String())
	now = now.Add(1100 * time.Millisecond)
	require.NoError(t, o.Look(p, sim.Time(6*time.Minute), 3_140_000))
	require.NoError(t, o.Look(p, sim.Time(6*time.Minute), 3_140_000))
	require.Equal(t, "\r\x1b[Klong  6m0s of 1h0m0s  3.1M events  about 18 s left", out.String())
	o.End()
	require.Equal(t, "\r\x1b[K", out.String()[out.Len()-4:])
	require.Equal(t, "quiet  10s  10 events", howFar("quiet", sim.Time(10*time.Second), 0, 10, time.Second))
}

// A run that will not fit in memory gets a warning with settings that would fit, and stops cleanly when memory runs
// out.
func TestMemoryOfARun(t *testing.T) {
	t.Setenv("GOGC", "100")
	p := planOf(t, longRaft)
	var out bytes.Buffer
	free, held, now := uint64(4e9), uint64(0), time.Unix(0, 0)
	o := overseerOf(&out, &free, &held, &now)
	ended := time.Duration(0)
	for at := time.Minute; at <= time.Hour; at += time.Minute {
		held = uint64(at.Minutes()) * 100e6 // 100 MB a minute: 2 GB after 20 minutes, 6 GB in all
		if err := o.Look(p, sim.Time(at), 1); err != nil {
			require.ErrorContains(t, err, "2.1 GB of memory is in use, but only 2 GB is available (half of GOMEMLIMIT); to fit, use --set duration=18m0s, or fewer client requests")
			ended = at
			break
		}
	}
	require.Equal(t, 21*time.Minute, ended)
	require.Equal(t, "long: the run will need about 6 GB of memory, but only 2 GB is available (half of GOMEMLIMIT), so it will stop at about 20m0s; "+
		"to fit, use --set duration=18m0s, or fewer client requests (clients.count, clients.workload)\n", out.String())
}

// There is no warning if the run fits, or if the free memory is unknown.
func TestMemoryThatSuffices(t *testing.T) {
	t.Setenv("GOGC", "100")
	p := planOf(t, longRaft)
	for _, free := range []uint64{0, 20e9} {
		var out bytes.Buffer
		held, now := uint64(0), time.Unix(0, 0)
		o := overseerOf(&out, &free, &held, &now)
		for at := time.Minute; at <= time.Hour; at += time.Minute {
			held = uint64(at.Minutes()) * 100e6
			require.NoError(t, o.Look(p, sim.Time(at), 1))
		}
		require.Empty(t, out.String())
	}
}

// Concurrent runs share the memory, and a sweep reports how many fit.
func TestMemoryOfRunsAtOnce(t *testing.T) {
	t.Setenv("GOGC", "100")
	held := uint64(300e6)
	m := &memory{free: 2e9, Runs: 8, live: func() uint64 { return held }}
	_, fits := m.look()
	require.True(t, fits)
	require.NoError(t, m.RoomFor("big", 3))
	require.EqualError(t, m.RoomFor("big", 8), "lightcone: one run of big needs 300 MB of memory, so 8 runs at once need 2.4 GB, want at most 1 GB: use --workers 3, or --yes to run it anyway")
	o := &RunMonitor{memory: m}
	held = 1.1e9
	require.ErrorContains(t, o.Look(planOf(t, longRaft), 1, 1), "with up to 8 runs at once; use fewer (--workers 1")
}

func TestFreeMemory(t *testing.T) {
	if free := freeMemory().bytes; free > 0 { // the program's own memory limit must not change the result
		newMemory(1)
		require.InEpsilon(t, free, newMemory(1).free, 0.5)
	}
}

func TestSlowMaelstromTestsGetAWarning(t *testing.T) {
	var out bytes.Buffer
	free, held, now := uint64(0), uint64(0), time.Unix(0, 0)
	s, err := experiments.Catalog().Read("s.yaml", []byte("{name: slow, nodes: 3, duration: 20s, maelstrom: {bin: ., workload: echo}}"))
	require.NoError(t, err)
	o := overseerOf(&out, &free, &held, &now)
	o.ShowsProgress = false
	for _, at := range [][2]time.Duration{{14, 1}, {16, 9}, {20, 9}, {39, 9}, {40, 10}} { // elapsed and virtual seconds
		now = time.Unix(int64(at[0]), 0)
		require.NoError(t, o.Look(&scenario.Plan{Scenario: s}, sim.Time(at[1]*time.Second), 500))
	}
	require.Regexp(t, "^slow: only 9s of virtual time has passed in 20s, with 500 events; .*\nslow: only 10s .* in 40s, with 500 events\n$", out.String())
}

func TestPace(t *testing.T) {
	require.Equal(t, "", pace(batch.Progress{Done: 50, Known: 100, Resumed: 50}, time.Second))
	require.Equal(t, "25/s  2 s left  3 failed", pace(batch.Progress{Done: 100, Known: 150, Resumed: 50, Failed: 3}, 2*time.Second))
	require.Equal(t, "1000/s", pace(batch.Progress{Done: 2000, Known: 2000}, 2*time.Second))
	require.Equal(t, "2000/2500", counts(batch.Progress{Done: 2000, Known: 2500}))
}
