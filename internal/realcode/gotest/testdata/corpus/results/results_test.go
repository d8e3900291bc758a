// Package results has tests whose results are easy to lose or to misread.
package results

import (
	"os"
	"os/exec"
	"runtime"
	"sync/atomic"
	"syscall"
	"testing"
)

// TestMain is an ordinary test of a function main.
func TestMain(t *testing.T) { t.Skip("needs a terminal") }

func TestBroken(t *testing.T) { t.Error("wrong") }

func TestOptionalPart(t *testing.T) {
	t.Run("optional", func(t *testing.T) { t.Skip("not here") })
}

func TestOutputIsRedirected(t *testing.T) {
	f, _ := os.Create(t.TempDir() + "/crash.log")
	syscall.Dup3(int(f.Fd()), int(os.Stderr.Fd()), 0)
}

func TestOutputIsClosed(t *testing.T) { os.Stderr.Close() }

var defaultOutput = os.Stderr

func TestOutputIsTheDefault(t *testing.T) {
	if defaultOutput != os.Stderr {
		t.Error("os.Stderr has changed")
	}
}

// TestOnlyPlainPasses fails in the simulation, and outside it if os.Stderr changes.
func TestOnlyPlainPasses(t *testing.T) {
	t.Run("step", func(t *testing.T) {
		if name, _ := os.Hostname(); name == "lightcone" || defaultOutput != os.Stderr {
			t.Error("wrong")
		}
	})
}

func loseUpdate(t *testing.T) {
	var n atomic.Int32
	done := make(chan bool)
	for range 2 {
		go func() {
			n.Store(n.Load() + 1)
			done <- true
		}()
	}
	<-done
	<-done
	if n.Load() != 2 {
		t.Error("lost an update")
	}
}

func startChild(*testing.T) { exec.Command("true").Run() }

func TestLackInDiagnostics(t *testing.T) {
	loseUpdate(t)
	if t.Failed() {
		startChild(t)
	}
}

func TestLackAfterFailure(t *testing.T) {
	t.Error("wrong")
	t.Run("child", startChild)
}

func TestLackOfUnusedFinalizer(t *testing.T) {
	runtime.SetFinalizer(new([64]byte), func(*[64]byte) {})
	runtime.GC()
	loseUpdate(t)
}

func TestLackOfFinalizer(t *testing.T) {
	finalized := make(chan bool, 1)
	runtime.SetFinalizer(new([64]byte), func(*[64]byte) { finalized <- true })
	runtime.GC()
	<-finalized
}

func TestLackOfStep(t *testing.T) {
	built := false
	t.Run("earlier", func(t *testing.T) { t.Error("wrong") })
	t.Run("build", func(t *testing.T) { built = exec.Command("true").Run() == nil })
	t.Run("use", func(t *testing.T) {
		if !built {
			t.Error("nothing was built")
		}
	})
	t.Run("racy", loseUpdate)
}

func TestStepAfterFailure(t *testing.T) {
	t.Error("wrong")
	t.Run("child", startChild)
	t.Run("racy", loseUpdate)
}

// TestJanitor leaks a goroutine unless a finalizer runs.
func TestJanitor(t *testing.T) {
	stop := make(chan bool)
	go func() { <-stop }()
	runtime.SetFinalizer(new([64]byte), func(*[64]byte) { close(stop) })
	runtime.GC()
}

// TestPlainExitsLater exits outside the simulation, after the subtest "use" has passed.
func TestPlainExitsLater(t *testing.T) {
	built := false
	t.Run("build", func(t *testing.T) { built = exec.Command("true").Run() == nil })
	t.Run("use", func(t *testing.T) {
		if !built {
			t.Error("nothing was built")
		}
	})
	t.Run("exit", func(t *testing.T) {
		if built {
			os.Exit(1)
		}
	})
}
