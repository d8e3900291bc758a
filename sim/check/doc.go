// Package check checks histories of client operations against consistency models. A history records what clients asked
// a replicated store, what it returned, and when, in true time. If the history violates the model, the report includes
// a small counterexample.
//
//	report := check.Linearizable(history, check.Options{})
//	fmt.Println(report) // linearizable: violated: key x: c3 read x = "a" at 40ms..50ms, but ...
//	report.Witness.WriteText(os.Stdout)
//
// # Overview
//
//   - [All] lists the checks, strongest first, and [Find] finds one by name. Besides [Linearizable], [Sequential], [Causal]
//     and [Convergence], there are causal convergence and causal memory, the four session guarantees, the quorum rule, and
//     effects-once.
//   - [ReadRecording] parses a history file from another tool into a [Recording], and [Record] builds one from Go
//     values.
//     [Recording.Judge] checks registers, maps, queues, locks, sets and counters ([Models]), with any initial contents.
//   - [LinearizableTo] checks linearizability against your own sequential specification.
//   - [MeasureStaleness] measures how stale each read was, in versions and in time.
//   - [WriteJSONL], [ReadJSONL] and [ReadEDN] write and read history files, including Jepsen's.
//   - [Ordered] sorts operations into a history.
//   - [Witness] is the smallest counterexample found. It can be written as text with a timeline, as SVG, or as a
//     porcupine HTML page.
//
// # Verdicts
//
// A [Verdict] is Holds, Violated or Undecided. Checking linearizability is NP-complete in general (Gibbons & Korach
// 1997), so a check returns Undecided if it runs out of budget or does not apply to the history. Budgets count steps,
// not time, so the verdict is the same on every machine.
//
// All checks except Linearizable, Sequential and Convergence must match reads to writes, so each value may be written
// to a key only once. Apart from effects-once, they cannot follow values through appends and deletes. They skip such
// keys, and return Undecided if the other keys have no violation. Holds means that nothing was left out.
//
// A counterexample proves that the whole history is a violation: an operation is removed only if removing it cannot
// make a valid history invalid.
//
// # Assumptions
//
//   - Times are true times. Operations of different clients whose intervals touch are concurrent. A request sent at the
//     instant of the same client's response comes after that response. LinearizableTo, quorum-rule and effects-once use
//     times alone, and treat those as concurrent too.
//   - A client is a session. Two of its operations are ordered if one returned before the other was invoked.
//   - An operation without a reply may take effect at any time after its invocation, or never. A failed operation never
//     takes effect. No operation takes effect more than once.
//   - Keys start without values, unless Question.Initial says otherwise.
//   - A lock is released by the client that holds it. A queue is first in, first out.
//   - Replicas have had time to synchronize, unless Options.Unsettled is set. In that case a lagging replica is a
//     violation only if it lacks something older than what it has.
//
// # Limitations
//
// Transactions, scans and multi-key operations are not supported. Objects must be deterministic. Sequential consistency
// can be decided only for small histories.
//
// # References
//
// Lamport, "How to make a multiprocessor computer that correctly executes multiprocess programs", 1979; "On
// interprocess communication", 1986. Herlihy & Wing, "Linearizability", 1990. Wing & Gong, "Testing and verifying
// concurrent objects", 1993. Terry et al., "Session guarantees for weakly consistent replicated data", 1994. Ahamad et
// al., "Causal memory: definitions, implementation, and programming", 1995. Gibbons & Korach, "Testing shared
// memories", 1997. Bailis et al., "Probabilistically bounded staleness", 2012. Henzinger, Sezgin & Vafeiadis,
// "Aspect-oriented linearizability proofs", 2013. Lowe, "Testing for linearizability", 2017. Bouajjani et al., "On
// verifying causal consistency", 2017.
package check
