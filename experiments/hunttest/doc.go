// Package hunttest runs scenarios under go test. It does for your own protocols what `lightcone hunt` does on the
// command line.
//
//	func TestLock(t *testing.T) {
//		hunttest.Run(t, "scenario.yaml", lock.Protocol())        // seeds 1 to 20 pass
//		hunttest.Bugs(t, "scenario.yaml", lock.Protocol())       // each planted bug is caught
//		hunttest.Swarm(t, "scenario.yaml", 500, lock.Protocol()) // 500 runs with random settings pass
//	}
//
// [Run] has the test flags of simtest.Hunt: -sim.hunt searches for some time, -sim.repro replays a failure or confirms its
// fix, and -sim.keep saves the repro in testdata/repros. [Swarm] has them too, except -sim.seed, and takes -sim.v only with a
// repro. Each function names the flags that it does not use. A test that would exceed go test -timeout fails as undecided.
//
// If no test runs the scenario of a repro in testdata/repros, the last test of the package fails. This check needs a go test
// without -run, -skip and -short.
//
// The command uses the same seeds and the same search, so a failure here is minimized to the same result by `lightcone hunt`.
package hunttest
