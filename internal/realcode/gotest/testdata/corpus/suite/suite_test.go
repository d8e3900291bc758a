// Package suite has no test function. Its TestMain runs a suite of its own, which fails half of the time.
package suite

import (
	"math/rand/v2"
	"os"
	"testing"
)

func TestMain(m *testing.M) {
	status := rand.N(2)
	if os.Getenv("SUITE") != "alone" {
		status = max(status, m.Run())
	}
	os.Exit(status)
}
