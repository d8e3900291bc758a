package harness

import (
	"context"
	"flag"
	"os"
	"os/exec"
	"slices"
	"strings"

	"lightcone/internal/text/quote"
)

// These are saved before a test can change them.
var (
	arguments   = slices.Clone(os.Args[1:])
	environment = os.Environ()
)

// ArgumentsWith returns this process's arguments with more flags, which override the others.
func ArgumentsWith(flags ...string) []string {
	end := max(len(arguments)-flag.NArg(), 0)
	if end > 0 && arguments[end-1] == "--" {
		end--
	}
	return slices.Concat(arguments[:end], flags, arguments[end:])
}

// Command returns a command that runs one test of this binary once, with the same flags and some more.
func Command(ctx context.Context, test string, flags ...string) (*exec.Cmd, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	overrides := []string{"-test.run=" + quote.RunPattern(test), "-test.count=1", "-test.artifacts=false"}
	// The new process must run nothing else, and must not overwrite this one's files.
	for _, name := range strings.Fields("bench fuzz cpu testlogfile gocoverdir coverprofile cpuprofile memprofile blockprofile mutexprofile trace") {
		overrides = append(overrides, "-test."+name+"=")
	}
	cmd := exec.CommandContext(ctx, self, ArgumentsWith(append(overrides, flags...)...)...)
	cmd.Dir = PackageDir
	cmd.Env = slices.Clone(environment)
	return cmd, nil
}
