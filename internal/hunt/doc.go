// Package hunt searches seeds for a failing run, minimizes the run, and explains the failure.
//
// A [Hunt] runs a scenario with many seeds on all cores. It combines the runs in seed order, so its result, [Hunted],
// does not depend on the machine. With Swarm set, it also samples settings and continues from rarely reached states. A
// [Shrinker] minimizes a failure and finds its critical event.
//
// A [Triage] groups the failures of a hunt, and a [Recheck] looks for one of them again after an edit.
//
// The package adapts scenarios to internal/search, which does the searching and the minimizing.
//
// A [BugHunt] hunts for the bugs planted in protocols. Each bug must be caught by its expected check, and a protocol
// without a bug must pass all checks.
package hunt
