// Package simtest tests protocols with `go test`. It runs a configuration over many seeds, minimizes and replays
// failures, records the effects of a single handler, checks that a process follows the simulator's rules, and runs
// scripted scenarios.
//
// A protocol test is usually one call:
//
//	func TestMutex(t *testing.T) {
//		simtest.Run(t, sim.Config{
//			Nodes:      5,
//			New:        func(sim.NodeID) sim.Process { return lamport.NewMutex(params) },
//			Properties: lamport.MutexProperties(),
//		}, simtest.Options{})
//	}
//
// [Run] runs seeds 1 to 20 in strict mode; set [Options].Parallel to use all cores. The test also fails if a Sometimes
// property held in none of the seeds. A failure shows what was violated and when, the minimized faults, how to replay
// the seed, and the file to open:
//
//	seed 4: violation
//	    invariant "one leader" violated: n1 and n2 lead
//	    event 3552, virtual time 2.175131226s, digest 234b793d49a134dd
//	    Minimized: 10 faults → 1, in 9 of at most 1,000 runs
//	      1.247327406s crash n1; 1.310394261s recover n1
//	    replay: go test -run '^TestLease$' ./lease -sim.seed=4
//	    diagram: /tmp/lightcone-tests-1000/lease-5c1e07a2/TestLease/seed-4.html
//	        shows the minimized run, which fails at 1.402207313s: n0 and n1 lead
//	    keep: go test -run '^TestLease$' ./lease -sim.seed=4 -sim.keep
//
// The replay command runs the seed with all of its faults. The picture is a space-time diagram of the minimized run.
// The same directory has the diagram as an .svg file and the minimized faults as a .txt file. With go test -artifacts,
// these files go to the artifact directory.
//
// Before it reports a failure, Run repeats the seed. It also repeats a sample of the seeds that pass. If two runs of a
// seed differ, the test fails with the verdict nondeterminism, the first differing event and the likely causes.
//
// The keep command saves the minimized faults in testdata/kept as a regression test. Until the file is deleted, Run
// replays those exact faults before any seed, even if the seed would now generate different faults. If that run
// passes, Run looks for the same failure in about 50 similar runs, since any edit may make the exact run miss the bug.
//
// Run groups failures by their symptom and by the faults that they need, and shows what the failing runs have in common.
// -sim.write-known=FILE (LIGHTCONE_WRITE_KNOWN) lists the groups in a file. With -sim.known=FILE (LIGHTCONE_KNOWN), Run
// counts those failures in the test's log, and fails only on others.
//
//	-sim.seed=N   run seed N only                  LIGHTCONE_SEED
//	-sim.runs=N   run seeds 1 to N                 LIGHTCONE_RUNS
//	-sim.keep     keep the first failure           LIGHTCONE_KEEP
//	-sim.v        log every event                  LIGHTCONE_V
//	-update       rewrite the transcripts of Scripts; see [Updating]
//
// A flag overrides its environment variable, and must come after the package: go test ./raft -sim.seed=7. Packages
// whose tests do not import simtest reject these flags, so use the variables to test several packages:
// LIGHTCONE_RUNS=1000 go test ./...
//
//   - [Record] gives one process one input and returns its effects, for unit tests of handlers.
//   - [TestProcess] checks the contract that every Process must follow, as testing/fstest.TestFS does for file systems.
//   - [Determinism] runs a configuration twice and reports the first event that differs.
//   - [Scripts] runs scripted scenarios from testdata and compares their output with the expected transcripts.
//
// # Limits
//
// simtest checks only what it can observe. It detects state hidden in a closure or a package variable only if that
// state changes the process's behavior.
package simtest
