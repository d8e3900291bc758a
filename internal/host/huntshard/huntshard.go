// Package huntshard is the protocol by which the command splits a hunt of real Go code among machines. The command starts
// a test binary that uses package clustertest, with a [Request] in the environment.
package huntshard

import (
	"cmp"
	"slices"

	"lightcone/internal/host/build"
	"lightcone/sim"
)

// Variable is the environment variable that holds a Request, as JSON.
const Variable = "LIGHTCONE_SHARD"

// Request replaces the flags of each call to clustertest.Run with one step of a sharded hunt. Exactly one of Build,
// Record and Merge is set. All paths are absolute.
type Request struct {
	// Worker is the test binary as built with the simulated runtime. With it, a machine needs no Go toolchain.
	Worker string

	// Build asks the test to build Worker and its programs. If Built names a file, each call to Run appends a list of [Code].
	Build bool   `json:",omitzero"`
	Built string `json:",omitzero"`

	// Code is what that step has built. Each machine builds the programs again, and refuses to go on if they differ.
	Code []Code `json:",omitzero"`

	// Record asks the test to run the seeds First to Last, and to append a line of JSON to this file for each call to
	// Run. The lines depend only on the code and the seeds. The test passes even if seeds fail.
	Record      string `json:",omitzero"`
	First, Last uint64 `json:",omitzero"`

	// Merge names a file with the lines of consecutive ranges of seeds, in order. The test minimizes and reports their
	// failures as -sim.hunt does, and writes the files of the failures to the folder Out. Each call to Run appends a
	// [Result] to the file Merged, so that the command knows its verdict, and can tell a test that passed from one that
	// was skipped.
	Merge  string `json:",omitzero"`
	Merged string `json:",omitzero"`
	Out    string `json:",omitzero"`
}

// Result is one line of the file Request.Merged. The test binaries of older plans write only the test's name, as a JSON
// string.
type Result struct {
	Test    string
	Verdict sim.Verdict // the worst of the call's runs
	Refused bool        `json:",omitzero"` // the shards have run other code than this machine has
}

// Code identifies the code of a test, or of one of its programs.
type Code struct {
	Package string `json:"package,omitzero"` // as in clustertest.Program; empty for the test itself
	Tags    string `json:"tags,omitzero"`
	LDFlags string `json:"ldflags,omitzero"`
	build.Code
}

// Sorted sorts a list in place, with the test first, and returns it without duplicates.
func Sorted(list []Code) []Code {
	slices.SortFunc(list, func(a, b Code) int {
		return cmp.Or(cmp.Compare(a.Package, b.Package), cmp.Compare(a.Tags, b.Tags), cmp.Compare(a.LDFlags, b.LDFlags))
	})
	return slices.Compact(list)
}
