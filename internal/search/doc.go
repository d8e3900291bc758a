// Package search finds, minimizes and explains failures, for every way to run code. It owns the pool of workers, the
// reruns that check determinism, the shrink passes, the critical event, and the order of a failure summary. Package driver
// arranges the steps after a failure. Packages simtest, clustertest and hunt are adapters, and hunttest and Maelstrom go
// through hunt.
//
// # Adding a way to run code
//
// Implement [System], which has two methods. Run executes a [Trial] and returns its [Outcome]. Traits says which
// dimensions of a trial the system obeys, and what a run costs. toy_test.go is a complete example.
//
//  1. Start with no traits. For a trial that is not Edited, derive everything from its Seed, and list the faults that you
//     injected in Outcome.Faults. For an Edited trial, inject exactly Trial.Faults.
//  2. Give each way of failing a [Symptom]. A run may have several. Minimizing keeps one, and a hunt groups
//     failures by them.
//  3. Call [Search.Seeds] to find failures, [Search.Minimize] to shrink one, and print a [Summary].
//  4. Add dimensions one at a time. Each field of [Traits] turns on the passes that use it, and Reseed also allows
//     [Search.Critical].
//
// Run must be deterministic, and safe for concurrent use unless Search.Workers is 1. Every result of this package is then
// the same for any number of workers: runs may start early, but are used in a fixed order.
//
// # From a failure to a fix
//
// A system that fills in Outcome.Facts gets the following too. Its adapter fills in a driver.Driver, which takes these steps.
//
//  1. [Search.Bugs] groups a hunt's failures by their [Identity], by the [Class] of faults that they need, and by their
//     clues. It compares each group with a [Census] of the passing runs. Package triage feeds it, and sets aside the
//     failures that a list of package known covers.
//  2. [Search.Measure] counts how often a minimized failure recurs with fresh seeds. The repro stores that [Recurrence].
//  3. After an edit, [Search.Recheck] runs the same steps, and says whether the failure is gone.
//
// # Branches
//
// To branch a run, the search executes it again with a sim.Reseed at the branch point. Forking would be faster, but real
// programs cannot be forked, and a fork of a world has neither the clients' history nor the state of the properties.
//
// The packages below this one choose faults (adversary), summarize a failing run (timeline), check models (untimed), and
// connect a search to go test (harness). The group may import sim, protocols/declare, fnv1a, stats, and the groups files and
// text.
package search
