// Package troubled has a test for each class of the report. Do not run all of them under plain go test.
package troubled

import (
	"context"
	"net"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"testing"
	"time"
)

// simulated reports whether the test runs in a simulation.
func simulated() bool {
	name, _ := os.Hostname()
	return name == "lightcone"
}

func TestPasses(t *testing.T) { time.Sleep(time.Millisecond) }

func TestFailsEverywhere(t *testing.T) {
	t.Log("before the failure")
	t.Errorf("got %d,\nwant %d", 1, 2)
	t.Log("after the failure")
}

func TestFailsOnlyInSimulation(t *testing.T) {
	if simulated() {
		t.Fatal("the host name is wrong")
	}
}

func TestStartsChildProcess(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip(err)
	}
	exec.Command("sh", "-c", "true").Run()
}

func TestIgnoresOutsideHost(t *testing.T) {
	if simulated() {
		net.LookupHost("example.com")
	}
}

func TestExpectsUnreachableHost(t *testing.T) {
	if !simulated() {
		t.Skip("it would use the real network")
	}
	if _, err := net.Dial("tcp", "192.0.2.1:80"); err == nil {
		t.Error("an address for documentation is reachable")
	}
}

func TestSubtests(t *testing.T) {
	t.Run("first", func(t *testing.T) {})
	t.Run("panics", func(t *testing.T) {
		go func() { panic("in the background") }()
		time.Sleep(time.Second)
	})
	t.Run("hangs", func(t *testing.T) {
		go func() {
			for range time.Tick(time.Second) {
			}
		}()
		select {}
	})
	t.Run("starts a child", func(t *testing.T) { exec.Command("sh", "-c", "true").Run() })
	t.Run("last", func(t *testing.T) {})
}

func TestUnlocksTwice(t *testing.T) {
	var mu sync.Mutex
	mu.Unlock()
}

func TestPollsForever(t *testing.T) {
	for {
		runtime.Gosched()
	}
}

func TestLeaks(t *testing.T) {
	results := make(chan int)
	go func() { results <- 1 }()
}

func TestOutlivedBySleeper(t *testing.T) {
	done := make(chan struct{})
	go func() { <-done }()
	time.AfterFunc(time.Hour, func() { close(done) })
}

func TestReadsRealClock(t *testing.T) {
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	time.Sleep(time.Duration(stats.LastGC % 1e9))
}

func TestDependsOnMapOrder(t *testing.T) {
	first := func(m map[string]bool) string {
		for key := range m {
			return key
		}
		return ""
	}
	m := map[string]bool{"a": true, "b": true, "c": true, "d": true}
	if first(m) != first(m) {
		t.Error("two loops differ")
	}
}

func TestOverwritesOwnSource(t *testing.T) {
	if !simulated() {
		t.Skip("it would change the module")
	}
	if err := os.WriteFile("troubled_test.go", nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove("../go.mod"); err != nil {
		t.Fatal(err)
	}
}

// setting is shared by the parallel tests, each of which passes on its own.
var setting sync.Map

func useSetting(t *testing.T) {
	t.Parallel()
	setting.Store("owner", t.Name())
	if owner, _ := setting.Load("owner"); owner != t.Name() {
		t.Errorf("the setting belongs to %v", owner)
	}
}

func TestParallelOne(t *testing.T) { useSetting(t) }
func TestParallelTwo(t *testing.T) { useSetting(t) }

func TestParallelBystander(t *testing.T) { t.Parallel() }

func TestOutlivedByTickerAndTimeout(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), 24*time.Hour)
	go func() {
		defer cancel()
		<-ctx.Done()
	}()
	go func() {
		for range time.Tick(time.Millisecond) {
		}
	}()
}
