package store

import (
	"testing"

	"lightcone/protocols/kv/kvtest"
)

// TestStore searches for a history that is not linearizable, and for a client that makes no progress after the faults.
func TestStore(t *testing.T) { kvtest.Hunt(t, Store.Protocol()) }
