package lock

import (
	"testing"

	"lightcone/experiments/hunttest"
)

// TestLock runs scenario.yaml, with its own network and faults.
func TestLock(t *testing.T) { hunttest.Run(t, "..", Protocol()) }

func TestBugs(t *testing.T) { hunttest.Bugs(t, "..", Protocol()) }
