package cli

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/analysis/toolarge"
	"lightcone/internal/testkit/long"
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

// runWithin runs a command line that may use the given memory, and returns its exit code and its errors.
func runWithin(t *testing.T, free uint64, line string, args ...string) (int, string) {
	t.Helper()
	was := freeMemory
	defer func() { freeMemory = was }()
	freeMemory = func() allowance { return allowance{free, chosenLimit} }
	var out, errs bytes.Buffer
	code := Run(experiments.Catalog(), append(strings.Fields(line), args...), &out, &errs)
	return code, errs.String()
}

func TestTenYearsAreRefused(t *testing.T) {
	for _, line := range []string{"run raft", "trace raft", "sweep raft", "sweep raft --yes", "compare raft quorum", "hunt raft", "plan raft"} {
		t.Run(line, func(t *testing.T) {
			if line != "run raft" {
				long.Only(t, "runs half a million events")
			}
			code, errs := runWithin(t, 8e9, line, "--duration", "10y", "-o", filepath.Join(t.TempDir(), "out.html"))
			require.Equal(t, ExitUsage, code, errs)
			require.Contains(t, errs, "is available (half of GOMEMLIMIT); to fit, use --set duration=")
		})
	}
}

func TestShardOfTenYearsIsRefused(t *testing.T) {
	long.Only(t, "runs half a million events")
	dir := t.TempDir()
	code, errs := runWithin(t, 8e9, "plan raft --vary duration=1s,10y --seeds 1 -o", dir) // plan times only the first run
	require.Zero(t, code, errs)
	code, errs = runWithin(t, 8e9, "run --shard 1/2", dir)
	require.Equal(t, ExitUsage, code, errs)
	require.Contains(t, errs, "would need about")
}

func TestHourOfRaftIsNotRefused(t *testing.T) {
	long.Only(t, "runs for an hour of virtual time")
	code, errs := runWithin(t, heldBytes()*2+1e9, "run raft --duration 1h --data-only -o", t.TempDir())
	require.Zero(t, code, errs)
}

func TestNodesThatCannotFitAreRefusedBeforeTheyExist(t *testing.T) {
	for _, line := range []string{"run detector", "sweep detector --yes", "hunt detector"} {
		code, errs := runWithin(t, 200e6, line, "--nodes", "20000", "-o", filepath.Join(t.TempDir(), "out"))
		require.Equal(t, ExitUsage, code, errs)
		require.Contains(t, errs, "20000 nodes of detector need about", line)
	}
	code, errs := runWithin(t, heldBytes()*2+200e6, "run idle --nodes 20000 --duration 1ms --data-only -o", t.TempDir())
	require.Zero(t, code, errs)
}

func TestGrowthIsRoundedDown(t *testing.T) {
	for after, want := range map[float64]float64{110: 110, 200: 2000, 300: 3000, 390: 39000, 900: 90000} {
		require.InDelta(t, want, extrapolate(100, after, 10), 1e-6, after)
	}
}

func TestHistoryThatCannotFitIsRefused(t *testing.T) {
	name := filepath.Join(t.TempDir(), "big.csv")
	require.NoError(t, os.WriteFile(name, nil, 0o644))
	require.NoError(t, os.Truncate(name, 900e6))
	code, errs := runWithin(t, 1e9, "check", name)
	require.Equal(t, ExitUsage, code)
	require.Contains(t, errs, "got more than 250 MB, which does not fit in the 1 GB of memory that is free")
}

func TestDeepFormulaIsRefused(t *testing.T) {
	for _, formula := range []string{strings.Repeat("(", 400_000), strings.Repeat("-", 900_000) + "x"} {
		name := filepath.Join(t.TempDir(), "deep.yaml")
		text := "protocol: pingpong\nnodes: 2\nduration: 1s\nexpect: [{metric: messages, value: '" + formula + "'}]\n"
		require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
		code, errs := runWithin(t, 1e9, "run", name)
		require.Equal(t, ExitUsage, code)
		require.Contains(t, errs, "longer than 10000 bytes")
		require.Less(t, len(errs), 1000)
	}
}

func TestManyServersAreRefused(t *testing.T) {
	code, errs := runWithin(t, 8e9, "run etcdraft --nodes 100000")
	require.Equal(t, ExitUsage, code)
	require.Contains(t, errs, "want at most 10000, the limit of etcdraft")
}
