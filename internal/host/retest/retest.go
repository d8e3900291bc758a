// Package retest starts the running test again: with the patch Handlers for simtest.Main, and in a new process to replay
// a failure.
package retest

import (
	"context"
	"flag"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"lightcone/internal/host/build"
	"lightcone/internal/search/harness"
	"lightcone/internal/text/quote"
)

// These are saved before a test can change them.
var (
	arguments   = slices.Clone(os.Args[1:])
	environment = os.Environ()
)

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
	return replaceProcess(binary.Path, argumentsWith(flags...))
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

// argumentsWith returns this process's arguments with more flags, which override the others.
func argumentsWith(flags ...string) []string {
	end := max(len(arguments)-flag.NArg(), 0)
	if end > 0 && arguments[end-1] == "--" {
		end--
	}
	return slices.Concat(arguments[:end], flags, arguments[end:])
}

func testFlag(name string) string { return flag.Lookup("test." + name).Value.String() }

// Command returns a command that runs one test of this binary once, with the same flags.
func Command(ctx context.Context, test string) (*exec.Cmd, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	overrides := []string{"-test.run=" + quote.RunPattern(test), "-test.count=1", "-test.artifacts=false"}
	// The new process must run nothing else, and must not overwrite this one's files.
	for _, name := range strings.Fields("bench fuzz cpu testlogfile gocoverdir coverprofile cpuprofile memprofile blockprofile mutexprofile trace") {
		overrides = append(overrides, "-test."+name+"=")
	}
	cmd := exec.CommandContext(ctx, self, argumentsWith(overrides...)...)
	cmd.Dir = harness.PackageDir
	cmd.Env = slices.Clone(environment)
	build.Supervise(cmd)
	return cmd, nil
}
