// Package gotest runs the existing tests of any Go module under simulation, with many seeds. It is the command lightcone
// test, which docs/howto/find-flaky-tests.md describes.
//
// [Run] builds each package with the runtime patch, so that package guest simulates the whole test process. It then takes
// three steps:
//
//  1. survey.go runs the seeds. Each top-level test gets a process of its own, so its run does not depend on which other
//     tests were selected. The parallel tests also run together, and some seeds run all tests in one process.
//  2. diagnose.go ranks each failure by what it needs. narrow.go and order.go remove tests, shrink.go removes scheduling
//     decisions, and explain.go finds the source lines that the remaining decisions reorder.
//  3. summary.go prints an entry for each cause, and details.go explains the leading ones.
package gotest
