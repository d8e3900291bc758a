//go:build race

package clustertest

import (
	"math"
	"sync/atomic"
	"testing"
)

const raceEnabled = true

// keepRacesFromFailing stops package testing from failing a worker's test because of a data race, so that t.Failed means
// that an assertion has failed. The test process finds the races in the worker's output.
//
// Package testing fails a test if the number of races exceeds lastRaceErrors, and has no option for that.
func keepRacesFromFailing(t testing.TB) {
	// Each enclosing test would report the race when it ends.
	for _, test := range enclosingTests(t) {
		reported := test.FieldByName("lastRaceErrors").Addr().UnsafePointer()
		(*atomic.Int64)(reported).Store(math.MaxInt64)
	}
}
