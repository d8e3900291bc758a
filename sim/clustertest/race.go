//go:build race

package clustertest

import (
	"math"
	"reflect"
	"sync/atomic"
	"testing"
)

const raceEnabled = true

// keepRacesFromFailing stops package testing from failing a worker's test because of a data race, so that t.Failed means
// that an assertion has failed. The test process finds the races in the worker's output.
//
// Package testing fails a test if the number of races exceeds lastRaceErrors, and has no option for that.
func keepRacesFromFailing(t testing.TB) {
	test := reflect.Indirect(reflect.ValueOf(t))
	if wrapped := test.FieldByName("TB"); wrapped.IsValid() {
		keepRacesFromFailing(wrapped.Interface().(testing.TB))
		return
	}
	// Each enclosing test would report the race when it ends.
	for test.IsValid() && test.FieldByName("lastRaceErrors").IsValid() {
		reported := test.FieldByName("lastRaceErrors").Addr().UnsafePointer()
		(*atomic.Int64)(reported).Store(math.MaxInt64)
		test = test.FieldByName("parent").Elem()
	}
}
