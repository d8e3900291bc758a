// Package gotest runs the existing tests of any Go module under simulation, with many seeds. It is the command lightcone
// test, which docs/flaky-tests.md describes.
//
// [Run] builds each package with package overlay, so that package guest simulates the whole test process. Each top-level
// test gets a process of its own for each seed. Its run therefore does not depend on which other tests were selected, and
// one test cannot stop the others. The tests that call t.Parallel also run together, as go test runs them.
//
// A failure is explained in three steps: narrow.go selects as few tests as still show it, shrink.go removes scheduling
// decisions, and explain.go finds the source lines that the remaining decisions reorder.
package gotest
