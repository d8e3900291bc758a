package simtest

import (
	"flag"
	"testing"

	"lightcone/internal/search/harness"
)

// update defines the -update flag only if no other package does. A package that is initialized later may define its own
// -update, which would panic if the flag already existed. So update waits until the command line is parsed, by hooking
// -test.paniconexit0, which go test always passes first.
type update struct{ flag.Value }

func init() {
	if !testing.Testing() {
		return
	}
	testing.Init()
	if first := flag.Lookup("test.paniconexit0"); first != nil {
		first.Value = update{first.Value}
	}
}

// Set defines -update unless another package has defined it.
func (u update) Set(s string) error {
	if flag.Lookup("update") == nil {
		flag.Bool("update", false, "rewrite the expected files in testdata")
	}
	return u.Value.Set(s)
}

// IsBoolFlag reports that the flag needs no value.
func (u update) IsBoolFlag() bool { return true }

// updating reports whether the test should rewrite its expected files, because it was started with -update. It works
// whichever package defined the flag.
func updating() bool {
	f := flag.Lookup("update")
	return f != nil && f.Value.String() == "true"
}

// DefaultRuns is the default number of seeds that a test runs.
const DefaultRuns = harness.DefaultRuns
