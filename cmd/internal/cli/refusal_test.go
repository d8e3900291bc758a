package cli

import (
	"errors"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/toolarge"
	"lightcone/sim"
)

func TestAllowanceIsTheTightestLimit(t *testing.T) {
	const (
		free   = "MemTotal: 9000 kB\nMemAvailable:    8000 kB\n"
		status = "VmSize:\t 1500 kB\nVmData:\t 200 kB\n"
		mapped = 100 << 10
	)
	for name, c := range map[string]struct {
		files  map[string]string
		chosen uint64
		want   uint64
		source string
	}{
		"no limit":   {map[string]string{"proc/self/limits": "Max address space  unlimited  unlimited  bytes\n"}, 0, 8000 << 10, "free memory"},
		"GOMEMLIMIT": {nil, 1 << 40, 1 << 40, "GOMEMLIMIT"},
		"address space": {map[string]string{"proc/self/limits": "Max address space  4096000  unlimited  bytes\n"},
			1 << 40, (4000 - 1500 + 100) << 10, "ulimit -v"},
		"data": {map[string]string{"proc/self/limits": "Max data size  1024000  1024000  bytes\n"}, 0, (1000 - 200 + 100) << 10, "ulimit -d"},
		"container with cached files": {map[string]string{
			"sys/fs/cgroup/memory.max":     "5000\n",
			"sys/fs/cgroup/memory.current": "4900\n",
			"sys/fs/cgroup/memory.stat":    "anon 900\ninactive_file 3000\nactive_file 1000\n",
		}, 0, 5000 - 900, "cgroup"},
		"parent cgroup": {map[string]string{
			"proc/self/cgroup":                  "0::/job/step\n",
			"sys/fs/cgroup/job/memory.max":      "3000\n",
			"sys/fs/cgroup/job/step/memory.max": "max\n",
		}, 0, 3000, "cgroup"},
		"cgroup version 1": {map[string]string{
			"proc/self/cgroup": "4:memory:/job\n0::/\n",
			"sys/fs/cgroup/memory/job/memory.limit_in_bytes": "3000\n",
			"sys/fs/cgroup/memory/job/memory.usage_in_bytes": "1000\n",
		}, 0, 2000, "cgroup"},
	} {
		t.Run(name, func(t *testing.T) {
			root := fstest.MapFS{"proc/meminfo": {Data: []byte(free)}, "proc/self/status": {Data: []byte(status)}}
			for file, text := range c.files {
				root[file] = &fstest.MapFile{Data: []byte(text)}
			}
			got := allowanceIn(root, c.chosen, mapped)
			require.Equal(t, c.want, got.bytes)
			require.Contains(t, got.source, c.source)
		})
	}
	require.Zero(t, allowanceIn(fstest.MapFS{}, 0, mapped).bytes)
}

// watchHour shows a monitor with 4 GB the runs of some scenarios, a minute and 200,000 events at a time, for an hour.
// heap gives the live heap after each minute. It returns the refusal, if any, and its minute.
func watchHour(t *testing.T, heap func(minute uint64) uint64, scenarios ...string) (uint64, error) {
	t.Helper()
	t.Setenv("GOGC", "100")
	var held uint64
	o := &RunMonitor{memory: &memory{free: 4e9, source: chosenLimit, Runs: len(scenarios), live: func() uint64 { return held }}}
	var looks []func(minute uint64) error
	for _, yaml := range scenarios {
		p := planOf(t, yaml)
		looks = append(looks, func(minute uint64) error { return o.Look(p, sim.Time(minute)*sim.Time(time.Minute), minute*200_000) })
	}
	for minute := uint64(1); minute <= 60; minute++ {
		held = heap(minute)
		for _, look := range looks {
			if err := look(minute); errors.As(err, new(*toolarge.Error)) {
				return minute, err
			}
		}
	}
	return 0, nil
}

func TestRunThatCannotFitIsRefusedEarly(t *testing.T) {
	minute, err := watchHour(t, func(minute uint64) uint64 { return minute * 100e6 }, longRaft)
	require.EqualError(t, err, "the run of long would need about 6 GB of memory, but only 2 GB is available (half of GOMEMLIMIT); "+
		"to fit, use --set duration=12m0s, or fewer client requests (clients.count, clients.workload)")
	require.EqualValues(t, 4, minute)
}

func TestRunThatMayFitIsNotRefused(t *testing.T) {
	steady := func(minute uint64) uint64 { return minute * 20e6 }
	early := func(minute uint64) uint64 { return min(minute, 10) * 100e6 }
	day := strings.Replace(longRaft, "1h", "24h", 1)
	for name, c := range map[string]struct {
		heap      func(minute uint64) uint64
		scenarios []string
	}{
		"steady growth":            {steady, []string{longRaft}},
		"one step":                 {func(minute uint64) uint64 { return min(minute/4, 1)*1e9 + minute*1e6 }, []string{longRaft}},
		"noise":                    {func(minute uint64) uint64 { return 50e6 + minute%7*200e3 }, []string{strings.Replace(longRaft, "1h", "10y", 1)}},
		"limited operations":       {early, []string{strings.Replace(longRaft, "think: 10ms", "operations: 1000", 1)}},
		"no clients":               {early, []string{"protocol: raft\nnodes: 3\nduration: 1h\n"}},
		"own limit on events":      {steady, []string{day + "limits: {events: 12000000}\n"}},
		"growth of a parallel run": {steady, []string{day, longRaft}},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := watchHour(t, c.heap, c.scenarios...)
			require.NoError(t, err)
		})
	}
}

func TestGuardStopsOnlyNearTheLimit(t *testing.T) {
	a := allowance{2e9, "what ulimit -v leaves"}
	require.NoError(t, a.exhausted(1.5e9, 1.8e9))
	require.ErrorContains(t, a.exhausted(1e9, 1.95e9), "and what ulimit -v leaves is 2 GB; to fit, use fewer nodes")
	require.Error(t, a.exhausted(1.75e9, 1.8e9))
	require.NoError(t, allowance{1, "the machine's free memory"}.exhausted(5e6, 20e6))
}

func TestGrowthIsRoundedDown(t *testing.T) {
	for after, want := range map[float64]float64{110: 110, 200: 2000, 300: 3000, 390: 39000, 900: 90000} {
		require.InDelta(t, want, extrapolate(100, after, 10), 1e-6, after)
	}
}
