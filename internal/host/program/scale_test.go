//go:build linux

package program

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/host/build"
	"lightcone/internal/testkit/tier"
	"lightcone/sim"
)

// chatter starts nodes that each send 50 messages a second to the others. mode is "chat" for HTTP, or "gossip" for UDP.
func chatter(t *testing.T, mode string, nodes int) *Run {
	tier.OnlyFull(t, "measures the machine")
	binary, err := Build(t.Context(), build.Source{Package: "../../../sim/clustertest/testdata/actor"}, nil)
	require.NoError(t, err)
	var names []string
	for i := range nodes {
		names = append(names, fmt.Sprint("node", i))
	}
	var cfg Config
	for i, name := range names {
		args := slices.Concat([]string{mode}, names[:i], names[i+1:])
		cfg.Nodes = append(cfg.Nodes, Node{Name: name, Command: Command{Binary: binary.Path, Args: args}})
	}
	r := New(cfg)
	world := sim.Config{Seed: 1, Disk: sim.LatentDisk{Min: time.Millisecond, Max: time.Millisecond}}
	r.Configure(&world)
	w, err := sim.New(world)
	require.NoError(t, err)
	r.Begin(w)
	return r
}

func cpuSeconds() (sum float64) {
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var usage syscall.Rusage
		syscall.Getrusage(who, &usage)
		sum += time.Duration(usage.Utime.Nano() + usage.Stime.Nano()).Seconds()
	}
	return sum
}

func TestCPUTimeFollowsTheNodes(t *testing.T) {
	for _, mode := range []string{"gossip", "chat"} {
		cost := func(nodes int) float64 {
			r := chatter(t, mode, nodes)
			before := cpuSeconds()
			r.Advance(sim.Time(30 * time.Second))
			require.Nil(t, r.Close().Failure)
			return cpuSeconds() - before
		}
		few := cost(3)
		many := cost(25)
		t.Logf("%s: 3 nodes take %.2f CPU seconds; 25 take %.2f, or %.1f times as much", mode, few, many, many/few)
		if mode == "gossip" { // the HTTP servers cost more for each request once they no longer fit the processor's caches
			require.LessOrEqual(t, many, 12*few)
		}
	}
}

var residentMemory = regexp.MustCompile(`VmHWM:\s*(\d+) kB`)

// peakMegabytes returns the sum of the peak memory of this process's children, and its own live heap.
func peakMegabytes(t *testing.T) float64 {
	lists, err := filepath.Glob("/proc/self/task/*/children")
	require.NoError(t, err)
	var kilobytes int
	for _, list := range lists {
		pids, _ := os.ReadFile(list)
		for pid := range strings.FieldsSeq(string(pids)) {
			status, err := os.ReadFile("/proc/" + pid + "/status")
			require.NoError(t, err)
			n, _ := strconv.Atoi(string(residentMemory.FindSubmatch(status)[1]))
			kilobytes += n
		}
	}
	require.Positive(t, kilobytes)
	var own runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&own)
	return float64(kilobytes)/1024 + float64(own.HeapAlloc)/(1<<20)
}

func TestMemoryIsFlat(t *testing.T) {
	r := chatter(t, "chat", 3)
	defer r.Close()
	r.Advance(sim.Time(2 * time.Minute))
	early := peakMegabytes(t)
	r.Advance(sim.Time(20 * time.Minute))
	late := peakMegabytes(t)
	t.Logf("after 2 minutes: %.0f MB; after 20: %.0f MB", early, late)
	require.Less(t, late, 1.2*early)
}
