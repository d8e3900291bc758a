//go:build unix

package command

import (
	"bytes"
	"os"
	"os/exec"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

// interruptHunt interrupts a hunt that would not end. The hunt prints nothing while it runs, so interruptHunt tries longer
// and longer waits, until the list of seeds matches a pattern.
func interruptHunt(t *testing.T, status string, flags ...string) (code int, output string) {
	t.Helper()
	self, err := os.Executable()
	require.NoError(t, err)
	for wait := 200 * time.Millisecond; ; wait *= 2 {
		require.Less(t, wait, time.Minute)
		cmd := exec.Command(self, append([]string{"hunt", "lossy.yaml", "--keep-going", "--budget", "2m"}, flags...)...)
		cmd.Env = append(os.Environ(), "LIGHTCONE_COMMAND=1")
		var out bytes.Buffer
		cmd.Stdout = &out
		cmd.Stderr = &out
		require.NoError(t, cmd.Start())
		time.Sleep(wait)
		require.NoError(t, cmd.Process.Signal(os.Interrupt))
		require.Error(t, cmd.Wait())
		if regexp.MustCompile(status).Match(out.Bytes()) {
			return cmd.ProcessState.ExitCode(), out.String()
		}
	}
}

func TestInterruptedHuntReportsTheFailuresThatItFound(t *testing.T) {
	long.Only(t, "waits for other processes")
	withLossy(t)
	for _, swarm := range []string{"--swarm=false", "--swarm"} {
		code, out := interruptHunt(t, `failed seeds: +\d+, \d`, swarm, "--out", "found")
		require.Equal(t, exitFailed, code, out)
		require.Regexp(t, `1\. liveness of all rounds complete`, out)
		require.Contains(t, out, "replay found/repro.json")

		code, out, errs := lightcone(t, "replay", "found/repro.json")
		require.Equal(t, exitFailed, code, errs)
		require.Contains(t, out, "the digest matches")
		require.NoError(t, os.RemoveAll("found"))
	}
}

func TestInterruptedHuntWithoutFailuresIsUndecided(t *testing.T) {
	long.Only(t, "waits for another process")
	withLossy(t)
	code, out := interruptHunt(t, `finished seeds: \d`, "--set", "network.loss=0")
	require.Equal(t, exitUndecided, code, out)
	require.NoDirExists(t, "out")
}
