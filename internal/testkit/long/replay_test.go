package long_test

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
)

const childVariable = "LIGHTCONE_TIER_CHILD"

var _ = flag.Int("samples", 0, "a flag of the tests, which selects the long tier")

func TestReplayKeepsTheTier(t *testing.T) {
	if os.Getenv(childVariable) != "" {
		fmt.Printf("%v\n%s\n", long.On(), harness.ReplayLine(t, 7))
		return
	}
	if testing.Short() {
		t.Skip("starts processes, which wasm and qemu cannot")
	}
	for _, c := range []struct{ variable, flags, wantLong string }{
		{"", "", "false"},
		{"", "-sim.seed=3 -sim.keep -sim.v", "false"},
		{"", "-sim.repro=a.json", "false"},
		{"", "-sim.runs=100 -sim.hunt=1s", "false"},
		{"", "-samples=5", "true"},
		{"1", "", "true"},
	} {
		isLong, replayFlags := runChild(t, c.variable, c.flags)
		require.Equal(t, c.wantLong, isLong, "the run with %+v", c)
		isLong, _ = runChild(t, "", replayFlags)
		require.Equal(t, c.wantLong, isLong, "the replay, with %s, of the run with %+v", replayFlags, c)
	}
}

// runChild runs the test in a new process. It returns the child's long.On, and the flags of its replay command.
func runChild(t *testing.T, variable, flags string) (isLong, replayFlags string) {
	t.Helper()
	child := exec.Command(os.Args[0], strings.Fields("-test.run=ReplayKeepsTheTier "+flags)...)
	child.Env = append(os.Environ(), childVariable+"=1", "LIGHTCONE_LONG="+variable)
	out, err := child.CombinedOutput()
	require.NoError(t, err, "%s", out)
	lines := strings.Split(string(out), "\n")
	_, replayFlags, found := strings.Cut(lines[1], "/long ")
	require.True(t, found, "no replay command in %s", out)
	return lines[0], replayFlags
}
