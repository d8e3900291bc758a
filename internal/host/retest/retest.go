// Package retest starts the running test again: with the patch Handlers for simtest.Main, and in a new process to replay
// a failure.
package retest

import (
	"context"
	"flag"
	"os"
	"os/exec"
	"time"

	"lightcone/internal/host/build"
	"lightcone/internal/search/harness"
)

// environment is saved before a test can change it.
var environment = os.Environ()

// WithPatch replaces this process with a patched build of the test. It returns nil if there is no need to. The flags must
// have been parsed.
func WithPatch() error {
	if Patched {
		self, err := os.Executable()
		build.Retain(self) // for Command
		return err
	}
	if harness.HasKernel() || testFlag("list") != "" || testFlag("run") == noTests {
		return nil
	}
	start := time.Now()
	binary, err := rebuild(context.Background())
	if err != nil {
		return err
	}
	if isDebugged() {
		return debuggerError(binary.Path)
	}
	if err := os.Chdir(harness.PackageDir); err != nil {
		return err
	}
	timeout, _ := time.ParseDuration(testFlag("timeout")) // package flag has formatted it
	timeout = timeoutAfter(time.Since(start), timeout)
	flags := []string{"-test.timeout=" + timeout.String()}
	if binary.HasPins {
		// Go's test cache ignores files outside the module, so a cached pass would hide stale pins. It needs this log.
		flags = append(flags, "-test.testlogfile=")
	}
	return replaceProcess(binary.Path, harness.ArgumentsWith(flags...))
}

// timeoutAfter returns the timeout that a build leaves. The go command kills a test a minute after its timeout, counted from
// the start of the first binary, and a hunt must have reported by then.
func timeoutAfter(building, timeout time.Duration) time.Duration {
	const grace = 50 * time.Second
	if timeout <= 0 || building <= grace {
		return timeout
	}
	return max(timeout+grace-building, time.Second)
}

func testFlag(name string) string { return flag.Lookup("test." + name).Value.String() }

// Command returns a command that runs one test of this binary once, with the same flags.
func Command(ctx context.Context, test string) (*exec.Cmd, error) {
	cmd, err := harness.Command(ctx, test)
	if err != nil {
		return nil, err
	}
	build.Supervise(cmd)
	return cmd, nil
}
