package simtest

import (
	"flag"
	"fmt"
	"os"
	"testing"

	"lightcone/internal/host/retest"
)

// Main runs a package's tests so that unedited libraries repeat:
//
//	func TestMain(m *testing.M) { simtest.Main(m) }
//
// It rebuilds the test with a small patch to the standard library, and runs that binary instead. This needs the go command
// and the package's source. Any code that precedes Main runs in both binaries. Main returns once the tests have run, and
// their result becomes the exit status when TestMain returns.
//
// In handlers and in Config.New:
//   - The order of maps and of select follows the seed.
//   - math/rand, math/rand/v2 and crypto/rand draw from the node's stream. So does a generator that was made outside the run,
//     until the node seeds it. Equal seeds then give equal numbers, but not those of an unpatched program.
//   - time.Now is the start of the year 2000 in UTC plus Env.Wall, and its monotonic reading is Env.Now. Each node adds a
//     constant of less than a microsecond, so that nodes which take a seed from the clock get different ones.
//   - Other nodes and later incarnations ignore that monotonic reading, as if the time had been encoded.
//
// In handlers and properties, os.Exit and log.Fatal fail the run with the last log message, as a panic that a library cannot
// recover. A fatal error of the runtime names its seed.
//
// In the properties of a run, random numbers follow the seed, and time.Now shows true simulated time. Outside handlers, maps
// have one fixed order, also in the package's other tests. Package initialization gets fixed random numbers.
//
// Goroutines, the timers of package time, and ranges over more than 8 pointer keys still do not repeat. [Run] and [Hunt] log
// the line at which a handler uses one. Neither does state that outlives a run, so they replay a failure in a new process
// before they report it. That process runs the test function again, and skips its other calls to Run and Hunt.
//
// The rebuild keeps -race, -cover, -fuzz, -tags, -gcflags and -ldflags. On Linux it also keeps -overlay, -mod, -modfile and
// -toolexec; elsewhere, pass those in GOFLAGS. Main stops, and prints the command to use, under a debugger, in a binary from
// go test -c whose source has changed, and if the pins of lightcone new --library are stale.
func Main(m *testing.M) {
	if !flag.Parsed() {
		flag.Parse()
	}
	if err := retest.WithPatch(); err != nil {
		fmt.Fprintln(os.Stderr, "simtest.Main:", err)
		os.Exit(2)
	}
	m.Run()
}
