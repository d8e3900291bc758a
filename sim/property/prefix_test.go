package property

import "testing"

func TestEntriesMayHoldSlicesInInterfaces(t *testing.T) {
	entries := []any{1, []byte("a"), 2}
	if got := commonPrefix(entries, entries); got != 1 {
		t.Errorf("the common prefix is %d, want 1", got)
	}
}
