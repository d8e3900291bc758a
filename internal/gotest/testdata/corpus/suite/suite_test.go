// Package suite has no test function. Its TestMain runs a suite of its own, which fails half of the time.
package suite

import (
	"math/rand/v2"
	"os"
	"testing"
)

func TestMain(m *testing.M) { os.Exit(max(rand.N(2), m.Run())) }
