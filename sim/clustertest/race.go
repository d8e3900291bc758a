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
	fields := reflect.Indirect(reflect.ValueOf(t))
	if reported := fields.FieldByName("lastRaceErrors"); reported.IsValid() {
		(*atomic.Int64)(reported.Addr().UnsafePointer()).Store(math.MaxInt64)
	} else if wrapped := fields.FieldByName("TB"); wrapped.IsValid() {
		keepRacesFromFailing(wrapped.Interface().(testing.TB))
	}
}
