// Package tier extends package long with a third tier, for the largest samples and for tests that take minutes each.
// LIGHTCONE_LONG=full selects it, and implies the long tier. The checks in .ci/checks.yaml run it a few tests at a time.
//
// Only tests import this package.
package tier

import (
	"os"
	"strconv"
	"testing"

	"lightcone/internal/testkit/long"
)

// IsFull reports whether the full tier is selected.
func IsFull() bool { return os.Getenv("LIGHTCONE_LONG") == "full" }

// Size returns the sample size of the selected tier. Derive any tolerance from it.
func Size[T any](inQuick, inLong, inFull T) T {
	if IsFull() {
		return inFull
	}
	return long.Size(inQuick, inLong)
}

// OnlyFull skips a test in the other tiers, with the given reason. Some check must run the test in the full tier.
func OnlyFull(t testing.TB, why string) {
	t.Helper()
	if !IsFull() {
		t.Skipf("%s: runs with LIGHTCONE_LONG=full", why)
	}
}

// Offset returns what a test with its own random samples adds to their seeds. It is 0 unless LIGHTCONE_RANGE is set, as
// make soak does.
func Offset() int {
	const seedsPerRange = 100_000
	text := os.Getenv("LIGHTCONE_RANGE")
	if text == "" {
		return 0
	}
	number, err := strconv.Atoi(text)
	if err != nil || number < 0 {
		panic("LIGHTCONE_RANGE is " + strconv.Quote(text) + ", want an integer of at least 0")
	}
	return number * seedsPerRange
}
