// Package simtest tests protocols with `go test`. It searches for runs that violate a property, minimizes and replays
// them, records the effects of a single handler, checks that a process follows the simulator's rules, and runs scripted
// scenarios.
//
// A protocol test is usually one call:
//
//	func TestLease(t *testing.T) {
//		simtest.Hunt(t, sim.Config{
//			Nodes:      5,
//			New:        func(sim.NodeID) sim.Process { return &Process{} },
//			Properties: Properties(),
//		}, simtest.HuntOptions{Also: simtest.Everyday, BoundedClocks: true})
//	}
//
// [Hunt] chooses the faults itself, within what [HuntOptions] says that the protocol assumes. [Run] instead runs seeds 1
// to 20 with exactly the network and the faults of the Config, and also fails if a Sometimes property held in none of
// them. [Tolerates] hunts with each kind of fault in turn, and tabulates which ones safety and liveness survive.
//
// Most tests need only [Hunt], [HuntOptions] and [Everyday], and perhaps [Assertions], [Run] and [Main].
//
// A failure summary first says what was violated. Under "needs", it lists the faults that minimizing has left. Under
// "steps", it follows the cause backward from the violation, and shows those handlers in order, with the variables that
// they changed and the messages that they sent. See docs/summaries.md. The last lines have commands:
//
//   - replay runs the seed with all of its faults, and minimizes it again.
//   - diagram names a space-time diagram of the minimized run. The same directory has it as an .svg file, and the
//     minimized faults as a .txt file. With go test -artifacts, these files go to the artifact directory.
//   - run once, which only Hunt prints, makes the minimized run and no other, for prints or a debugger.
//     Without -sim.once, the same command confirms a fix: if the run passes, it looks for the same failure in enough other
//     runs to rule it out. With -sim.v, it logs every step.
//   - replay with -sim.keep saves the minimized run in testdata/kept as a regression test. Until the file is deleted, the test replays
//     that exact run before any seed, even if the seed would now generate different faults. If it passes, the test looks
//     for the same failure in about 50 similar runs, since any edit may make the exact run miss the bug.
//
// Before it reports a failure, a test repeats the seed. It also repeats a sample of the seeds that pass. If two runs of a
// seed differ, the test fails with the verdict nondeterminism, the first differing event and the likely causes.
// [Main] makes code repeat that ranges over maps, or calls math/rand or time.Now. [Log] keeps a library's output for the
// failing run.
//
// Failures are grouped by their symptom. Run also groups them by the faults that they need, and shows what the failing
// runs have in common. A test counts the groups that -sim.known lists in its log, and fails only on others.
//
//	-sim.seed=N         run seed N only                     LIGHTCONE_SEED
//	-sim.runs=N         run seeds 1 to N                    LIGHTCONE_RUNS
//	-sim.range=N        use other seeds for each N          LIGHTCONE_RANGE
//	-sim.hunt=D         let Hunt search for this long       LIGHTCONE_HUNT
//	-sim.keep           keep the first failure              LIGHTCONE_KEEP
//	-sim.known=F        do not fail on the failures in F    LIGHTCONE_KNOWN
//	-sim.write-known=F  add the failures to F               LIGHTCONE_WRITE_KNOWN
//	-sim.v              log every event or step             LIGHTCONE_V
//	-sim.repro=F        let Hunt replay or confirm a repro
//	-sim.once           let Hunt make only the run of the repro
//	-sim.stall=D        fail if one call of a handler or a property takes this long (10s)
//	-update             rewrite the transcripts of Scripts; see [Updating]
//
// A flag overrides its environment variable, and must come after the package: go test ./raft -sim.seed=7. Packages
// whose tests do not import simtest reject these flags, so use the variables to test several packages:
// LIGHTCONE_RUNS=1000 go test ./...
//
//   - [Assertions] lets a property use testify.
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
