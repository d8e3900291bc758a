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
//		}, simtest.HuntOptions{BoundedClocks: true})
//	}
//
// [Hunt] chooses the faults itself, within what [HuntOptions] says that the protocol assumes. [Run] instead runs seeds 1
// to 20 with exactly the network and the faults of the Config, and also fails if a Sometimes property held in none of
// them. [Tolerates] hunts with each kind of fault in turn, and tabulates which ones safety and liveness survive.
//
// Most tests need only [Hunt] and [HuntOptions], and perhaps [Assertions], [Run] and [Main].
//
// A failure summary first says what was violated. Under "needs", it lists the faults that minimizing has left. Under
// "steps", it follows the cause backward from the violation, and shows those handlers in order, with the variables that
// they changed and the messages that they sent. See docs/guide/5-fix-a-failure.md. The last lines have commands:
//
//   - replay runs the seed with all of its faults, and minimizes it again.
//   - diagram names a space-time diagram of the minimized run. The same directory has it as an .svg file, and the
//     minimized faults as a .txt file. With go test -artifacts, these files go to the artifact directory.
//   - run once, which only Hunt prints, makes the minimized run and no other, for prints or a debugger.
//     Without -sim.once, the same command confirms a fix: if the run passes, it looks for the same failure in enough other
//     runs to rule it out. With -sim.v, it logs every step.
//   - replay with -sim.keep saves the minimized run in testdata/kept as a regression test. Until the file is deleted, the test replays
//     that exact run before any seed, even if the seed would now generate different faults. If it passes, the test looks
//     for the same failure in about 50 similar runs, since any edit may make the exact run miss the bug. A kept case that no
//     test runs fails the package. To tell whether a subtest was skipped or renamed, the test runs it again in a new process.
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
//	-sim.keep           keep the first failure or the repro LIGHTCONE_KEEP
//	-sim.known=F        do not fail on the failures in F    LIGHTCONE_KNOWN
//	-sim.write-known=F  add the failures to F               LIGHTCONE_WRITE_KNOWN
//	-sim.v              log every event or step             LIGHTCONE_V
//	-sim.repro=F        let Hunt replay or confirm a repro
//	-sim.once           let Hunt make only the run of the repro
//	-sim.stall=D        fail if one call of a handler or a property takes this long (10s)
//	-update             rewrite the transcripts of Scripts
//
// A flag overrides its environment variable, and must come after the package: go test ./raft -sim.seed=7. Packages
// whose tests do not import simtest reject these flags, so use the variables to test several packages:
// LIGHTCONE_RUNS=1000 go test ./...
//
//   - [Assertions] lets a property use testify.
//   - [Record] gives one process one input and returns its effects, for unit tests of handlers.
//   - [TestProcess] checks the contract that every Process must follow, as testing/fstest.TestFS does for file systems.
//   - [Determinism] runs a configuration twice and reports the first event that differs.
//   - [Scripts] runs scripted scenarios from testdata and compares their output with the expected transcripts. A script can
//     also follow a schedule from a paper, message by message.
//
// # Combinations of flags
//
// A function that ignores a flag or a variable that you have set prints a notice.
//
//   - -sim.seed overrides -sim.runs and -sim.hunt.
//   - -sim.repro overrides -sim.seed and -sim.write-known. The test fails if the file is missing, or if it
//     belongs to a test that no longer exists. Only the test that saved the file replays it. Other hunts are skipped, but
//     functions that ignore the flag, such as Run, run as usual.
//   - With -sim.hunt and without -sim.runs, package hunttest runs at least its default number of seeds, even if that takes
//     longer. If time remains, it runs further seeds, which -sim.v does not log.
//   - Repros from lightcone 0.9.0 or earlier do not record how long to wait for a liveness property. -sim.once then first
//     measures that time in a few extra runs, which also hit prints and breakpoints.
//
// The commands that tests print work in sh, PowerShell and cmd.exe, unless an argument contains a double quote, a backquote
// or $name. That argument is quoted for PowerShell on Windows, and for sh elsewhere.
//
// # Time limits
//
// A hunt's budget counts events, so that results do not depend on the machine. Only -sim.hunt, -sim.stall and the -timeout
// of go test use real time.
//
// A run that has taken far longer than any other probably has a message or a state that grows without end, so the
// verdict at a timeout is then undecided even with -sim.hunt.
//
// After its first failure, Hunt measures how often the failure occurs, so that a fix can be confirmed. That takes up to a
// quarter of the budget, or twice as many events as it took to find the failure. With -sim.hunt or -sim.runs, it takes all
// of the time or runs, but stops once 20 runs have failed. With -sim.write-known, it takes the whole budget, since the list
// must cover every seed. Minimizing the failures of long runs takes at most half of DefaultHuntEvents in all.
//
// # Test code
//
// t.Fatal in a handler or a property prints the failing seed, as it does under [Each]. If a parallel subtest calls Fatal on
// its parent's t, only [Main] prints the seed. t.Skip skips the whole test. A hang outside handlers and properties, as in
// Options.Check, is reported just before -timeout.
//
// If Hunt or Run detects that a property keeps state in a variable outside its function, it stops running seeds in
// parallel, and names the variable in any failure report.
//
// Hunt and Tolerates obey sim.Property.Sampled, whereas Run and scenarios check every step. The checks of kv.WithClients
// and txn.Isolated need no sampling. Their violations last, so a hunt checks a history at growing intervals and at the end,
// and repeats a failing run to find the step.
//
// A kept case of Hunt identifies each message by its link, type and position, such as the second Ack from n1 to n0. It
// therefore survives a new type of message, but not one more message of an existing type. A run that was minimized for a
// liveness failure or for Options.Check keeps the requests, repairs and time that correct code needs to make progress.
//
// # Several groups
//
// A process declares a group if it is a sim.GroupMember, as any process that embeds a raft.Server is. Raft names each group
// after its lowest initial voter. The group of a plain raft.Process, or of a struct that embeds one, counts, but not as
// declared. Unless some process declares a group, the servers without the method join the only Raft group. Otherwise they
// form one further group, which package consensus counts as group 0. Properties decide this as the servers start, in the
// order of their IDs, and never split a group again.
//
// If some process declares a group, Hunt refuses a number that is negative, or that changes between runs or after a
// restart. If plain Raft groups change between runs, the faults ignore the groups, and a pass says so. Every group gets
// runs that cut off each of its new leaders. Each group has its own membership, if its processes implement
// sim.Reconfigurable.
//
// # Limits
//
// simtest checks only what it can observe. It detects state hidden in a closure or a package variable only if that
// state changes the process's behavior.
package simtest
