// Package long divides this module's tests into tiers. Plain go test runs the quick tier. LIGHTCONE_LONG=1, as in make
// long, adds large samples, exhaustive searches, all studies, and tests that run the go command. LIGHTCONE_LONG=full also
// selects the largest samples.
//
// Setting any flag that the tests define, such as -update, also selects the long tier, so that the
// request is carried out in full. The -sim flags, such as -sim.seed, do not: a replay must check the same properties as
// the run that failed. The replay command of a failure in the long tier includes -lightcone.long. The -short flag is
// independent of the tier, and is meant for slow platforms and the race detector.
//
// Only tests import this package. Importing it lowers the garbage collection frequency to that of the lightcone
// command, unless GOGC is set.
package long

import (
	"flag"
	"os"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"
)

const variable = "LIGHTCONE_LONG"

// tierFlag selects the long tier by being given, like any flag of the tests. Its value reports the tier, however that
// was selected, to package harness, which must not import this package.
type tierFlag struct{}

func (tierFlag) String() string   { return strconv.FormatBool(On()) }
func (tierFlag) Set(string) error { return nil }
func (tierFlag) IsBoolFlag() bool { return true }

func init() {
	flag.Var(tierFlag{}, "lightcone.long", "select the long tier, as "+variable+"=1 does")
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(500)
	}
}

// On reports whether the long tier is selected. Call it, and the other functions, from within a test, because the go
// test cache does not track environment variables read by package initializers.
func On() bool {
	v := os.Getenv(variable)
	on := v != "" && v != "0"
	flag.Visit(func(f *flag.Flag) {
		if !strings.HasPrefix(f.Name, "test.") && !strings.HasPrefix(f.Name, "sim.") {
			on = true
		}
	})
	return on
}

// Only skips a test in the quick tier, with the given reason.
func Only(t testing.TB, why string) {
	t.Helper()
	if !On() {
		t.Skipf("%s: runs with %s=1", why, variable)
	}
}

// Size returns the sample size or the test cases for the selected tier. Derive any tolerance from the size.
func Size[T any](quick, full T) T {
	if On() {
		return full
	}
	return quick
}

// Brief reports whether a test should do minimal work: in the quick tier, or with -short.
func Brief() bool { return testing.Short() || !On() }
