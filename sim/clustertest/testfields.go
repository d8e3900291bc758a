package clustertest

import (
	"reflect"
	"testing"
)

// This file reads the state of a test that package testing does not export.

// enclosingTests returns the structs of a test and of the tests that enclose it, the innermost first. It returns nil for a
// testing.TB that hides its test.
func enclosingTests(t testing.TB) (tests []reflect.Value) {
	test := reflect.Indirect(reflect.ValueOf(t))
	if test.Kind() != reflect.Struct {
		return nil
	}
	if wrapped := test.FieldByName("TB"); wrapped.IsValid() {
		return enclosingTests(wrapped.Interface().(testing.TB))
	}
	for test.IsValid() && test.FieldByName("lastRaceErrors").IsValid() {
		tests = append(tests, test)
		test = test.FieldByName("parent").Elem()
	}
	return tests
}

// watchFailures returns a function that reports whether a test has failed, or an enclosing test has since this call. An
// assertion may belong to an enclosing test, as in a helper that was made before t.Run.
//
// The function takes no lock, unlike t.Failed. Waiting for a delayed goroutine that holds the lock would change the run.
func watchFailures(t testing.TB) (hasFailed func() bool) {
	tests := enclosingTests(t)
	if tests == nil {
		return t.Failed
	}
	// A failure spreads outward, so the outermost test that has not failed yet shows all later failures.
	watched := failedField(tests[0])
	for _, test := range tests[1:] {
		if failed := failedField(test); !isSet(failed) {
			watched = failed
		}
	}
	return func() bool { return isSet(watched) }
}

func failedField(test reflect.Value) *bool {
	return (*bool)(test.FieldByName("failed").Addr().UnsafePointer())
}

// isSet reads a flag without a lock. No node runs while the host does.
//
//go:norace
func isSet(flag *bool) bool { return *flag }
