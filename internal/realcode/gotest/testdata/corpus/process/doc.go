// Package process holds tests that use the whole test process: package initialization, TestMain, the features of
// package testing, the module's files, testing/synctest, the clock and the list of goroutines.
//
// All tests pass under plain go test, except for those that skip themselves.
package process
