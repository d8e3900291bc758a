// Package subtests has tests whose failures are easy to put down to the wrong subtest.
package subtests

import (
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"testing"
)

func TestParentFailsToo(t *testing.T) {
	t.Error("the parent is wrong")
	t.Run("child", func(t *testing.T) { t.Error("the child is wrong") })
}

func TestPaths(t *testing.T) {
	t.Run("users", func(t *testing.T) { t.Error("wrong") })
	t.Run("users/1", func(t *testing.T) { t.Error("wrong") })
	t.Run("items", func(t *testing.T) {})
	t.Run("items/1", func(t *testing.T) { t.Error("wrong") })
}

func TestSteps(t *testing.T) {
	written := false
	t.Run("write", func(t *testing.T) { written = true })
	t.Run("panics", func(t *testing.T) { panic("wrong") })
	t.Run("read", func(t *testing.T) {
		if !written {
			t.Error("nothing was written")
		}
	})
}

func TestNeedsEarlierStep(t *testing.T) {
	written := false
	t.Run("write", func(t *testing.T) { written = rand.N(3) > 0 })
	t.Run("read", func(t *testing.T) {
		if !written {
			t.Error("nothing was written")
		}
	})
}

func TestEndlessPanics(t *testing.T) {
	for i := 0; ; i++ {
		t.Run(fmt.Sprint(i), func(t *testing.T) { panic("wrong") })
	}
}

func TestFailsAfterCollection(t *testing.T) {
	runtime.SetFinalizer(new([64]byte), func(*[64]byte) {})
	runtime.GC()
	os.WriteFile("got.txt", nil, 0o644)
	t.Error("wrong for another reason")
}
