package live

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
	"lightcone/sim"
)

// shapeVariable makes the test binary a node, and has its directory, its number of keys and the size of a value.
const shapeVariable = "LIVE_TEST_SHAPE"

// These are the amounts that docs/howto/run-for-real.md states.
const (
	fixedMemory = 64 << 20
	keySize     = 128
)

func TestMemoryIsAtMostFiveTimesTheState(t *testing.T) {
	tier.OnlyFull(t, "writes gigabytes")
	if shape := os.Getenv(shapeVariable); shape != "" {
		overwrite(t, shape)
		return
	}
	const state = 100 << 20
	for _, keys := range []int{1, 2, 100, 500_000} {
		dir := t.TempDir()
		for _, start := range []string{"first start", "restart"} {
			node := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
			// Our test binaries collect less often, unless GOGC is set.
			node.Env = append(os.Environ(), "GOGC=100", fmt.Sprintf("%s=%q %d %d", shapeVariable, dir, keys, state/keys-keySize))
			out, err := node.CombinedOutput()
			require.NoError(t, err, "%s", out)
			kilobytes, err := strconv.Atoi(string(regexp.MustCompile(`VmHWM:\s*(\d+)`).FindSubmatch(out)[1]))
			require.NoError(t, err)
			t.Logf("%d keys, %s: %d MiB, or %.1f times the state", keys, start, kilobytes>>10, float64(kilobytes<<10)/state)
			require.LessOrEqual(t, kilobytes<<10, 5*state+fixedMemory)
		}
	}
}

// overwrite runs a node that writes each key four times, as fast as it can, and then prints its peak resident memory.
func overwrite(t *testing.T, shape string) {
	cfg, _ := onLoopback(t, 1)
	var keys, size int
	_, err := fmt.Sscanf(shape, "%q %d %d", &cfg.Dir, &keys, &size)
	require.NoError(t, err)
	entries, err := os.ReadDir(cfg.Dir)
	require.NoError(t, err)
	cfg.FirstStart = len(entries) == 0

	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	written := 0
	next := func(env *sim.Env) {
		for range max(1, keys/100) {
			env.Persist(fmt.Sprint(written%keys), strings.Repeat("x", size))
			written++
		}
		if written < 4*keys {
			env.After(1, nil) // a timer does not wait for the disk
		} else {
			env.Send(env.ID(), "durable")
		}
	}
	require.NoError(t, Run(ctx, cfg, handlers{init: next, timeout: next, receive: func(*sim.Env, sim.NodeID, sim.Message) { stop() }}))
	status, err := os.ReadFile("/proc/self/status")
	require.NoError(t, err)
	fmt.Printf("%s", status)
}
