// Package restage minimizes the failure of a protocol, for the command and for go test.
//
// search.Minimize keeps the time of each fault. A fault that must occur within a round trip of an election then pins down all that
// comes before it, since any removal moves the election. This package therefore searches again, among short runs with the same
// settings and the same kinds of faults. Its candidates are of three kinds:
//
//   - A new script, in which each of a few faults waits for a cue such as "a server becomes leader" (invent.go).
//   - A variation of the last script that has failed, with a line fewer or with simpler settings (invent.go).
//   - An edit of the best run, in which a fault grows to do the work of its neighbors (edit.go).
//
// A script only proposes. If its run fails, the faults that it has applied become an ordinary trial with fixed times, which must
// be legal and fail again. Repros therefore know nothing of scripts.
//
// The work is counted in events, so the result does not depend on the machine or on the number of workers.
package restage
