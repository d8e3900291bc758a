//go:build !race

package clustertest

import "testing"

const raceEnabled = false

func keepRacesFromFailing(testing.TB) {}
