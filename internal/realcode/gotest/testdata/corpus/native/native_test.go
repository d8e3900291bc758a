//go:build cgo

package native

import "testing"

func TestCallsC(t *testing.T) {
	if twice(2) != 4 {
		t.Error("twice 2 is not 4")
	}
}

func TestStaysInGo(t *testing.T) {}
