//go:build linux

package clustertest_test

import (
	crand "crypto/rand"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/clustertest"
)

// This file tests the runs of a hunt in which a strategy directs the scheduler.

// staleCache has a reader that fills a cache from a store, and a writer that updates the store and then invalidates the
// cache. The cache stays stale only if the whole write comes between the reader's two steps. Harmless concurrent work
// comes first, with scheduling choices of its own.
func staleCache(c *cluster) {
	var stored, cached, requests atomic.Int32
	stored.Store(1)
	work := func(operations int) {
		for range operations {
			requests.Add(1)
		}
	}
	c.Client("app", does(func() {
		var both sync.WaitGroup
		for range 20 {
			both.Go(func() { work(10) })
			both.Go(func() { work(10) })
			both.Wait()
			time.Sleep(time.Second)
		}
		both.Go(func() {
			value := stored.Load()
			work(20)
			cached.Store(value)
		})
		both.Go(func() {
			work(60)
			stored.Store(2)
			cached.Store(0)
		})
		both.Wait()
		if cached.Load() == 1 {
			clustertest.Fail("fresh cache", "the old value is cached")
		}
	}))
}

func TestHuntFindsAndShrinksAParticularOrder(t *testing.T) { inBothPlaces(t, testParticularOrder) }

func testParticularOrder(t *testing.T, place placer) {
	report := hunt(t, 60, place(staleCache)).errors
	require.Contains(t, report, `"fresh cache" violated`)
	require.Regexp(t, `Minimized: no faults, \d+ scheduling choices? (→ [12]|\(none removed\)),`, report)
	require.Regexp(t, `a goroutine on app is (preempted|delayed by \S+) at directed_test.go:\d+`, report)
}

// lateStore has a server that acknowledges a write and stores it in the background, and a client that reads it back.
func lateStore(c *cluster) {
	c.Node("db", does(func() {
		conn := must(net.ListenPacket("udp", ":7"))
		var stored atomic.Int32
		for b := make([]byte, 1); ; {
			_, from, _ := conn.ReadFrom(b)
			if value := int32(b[0]); value > 0 {
				go func() { stored.Store(value) }()
			}
			conn.WriteTo([]byte{byte(stored.Load())}, from)
		}
	}))
	c.Client("client", does(func() {
		time.Sleep(time.Second)
		conn := must(net.Dial("udp", "db:7"))
		request := func(value byte) byte {
			b := []byte{value}
			conn.Write(b)
			conn.Read(b)
			return b[0]
		}
		for value := byte(1); value <= 30; value++ {
			request(value)
			if request(0) != value {
				clustertest.Fail("read your writes", "")
			}
		}
	}))
}

func TestHuntShrinksToTheDelayThatMattersAndReplaysIt(t *testing.T) {
	inBothPlaces(t, testDelayThatMatters)
}

func testDelayThatMatters(t *testing.T, place placer) {
	found := hunt(t, 70, place(lateStore)).errors
	require.Regexp(t, `with Cluster.Stall=\S+\n(.*\n)* +\S+ a goroutine on db is delayed by \S+ at directed_test.go:\d+`, found)
	require.Regexp(t, `Critical event at 1(\.\d+)?s`, found, "reruns from before the first write must draw new delays")

	repro := capture(t, found, `-sim.repro=(\S+)`)
	require.Contains(t, string(must(os.ReadFile(repro))), `"strategy"`)
	setFlag(t, "sim.repro", repro)
	replayed := record(t, 1, place(lateStore)).errors
	require.Contains(t, replayed, "digest "+capture(t, found, `digest (\w+)`))
}

// The hunts that wrote these cases set switch-every and stall, and had no strategy.
func TestKeptPreemptionOfAnEarlierHunt(t *testing.T) {
	fails(t, 1, overdraft, `^kept case .*\n.*"no overdraft"`)
}

func TestKeptStallOfAnEarlierHunt(t *testing.T) {
	fails(t, 1, lateStore, `^kept case .*\n.*"read your writes"`)
}

func TestReproWithAnInvalidStrategyIsRefused(t *testing.T) {
	repro := filepath.Join(t.TempDir(), "repro.json")
	require.NoError(t, os.WriteFile(repro, fmt.Appendf(nil, `{"format": "lightcone kept 2", "test": %q, "seed": 1,
		"run": {"switch-every": 4, "strategy": {"order": "fifo", "longest-delay": -1}}}`, t.Name()), 0o644))
	setFlag(t, "sim.repro", repro)
	fails(t, 1, overdraft,
		"both strategy and switch-every", `run.strategy.order is "fifo"`, "run.strategy.longest-delay is -1")
}

func TestHuntDelaysAGoroutineByAtMostTenMilliseconds(t *testing.T) { inBothPlaces(t, testLongestDelay) }

func testLongestDelay(t *testing.T, place placer) {
	r := hunt(t, 40, place(alone(func() {
		for range 2000 {
			start := time.Now()
			if took := time.Since(start); took > 10*time.Millisecond {
				clustertest.Fail("short delays", "one took %v", took)
			}
		}
	})))
	require.Empty(t, r.errors)
}

func TestEveryStrategyOfAHuntKeepsTheClustersStall(t *testing.T) {
	inBothPlaces(t, testStallOfTheCluster)
}

func testStallOfTheCluster(t *testing.T, place placer) {
	r := hunt(t, 20, place(func(c *cluster) {
		c.Stall = time.Second
		c.Duration = 24 * time.Hour
		c.Client("solo", does(func() {
			for range 10_000 {
				before := clustertest.Now()
				runtime.Gosched()
				sink.Store([]byte{})
				if clustertest.Now().Sub(before) > 100*time.Millisecond {
					return
				}
			}
			clustertest.Fail("long stalls", "")
		}))
	}))
	require.Empty(t, r.errors)
}

func TestNodesDrawDifferentRandomNumbersInAHunt(t *testing.T) {
	require.Empty(t, hunt(t, 10, func(c *cluster) {
		var drawn sync.Map
		draw := func() {
			for _, value := range []any{rand.Uint64(), crand.Text()} {
				if _, seen := drawn.LoadOrStore(value, true); seen {
					clustertest.Fail("unique IDs", "%v was drawn twice", value)
				}
			}
		}
		main := does(func() {
			draw()
			go draw()
			time.AfterFunc(time.Millisecond, draw)
			time.AfterFunc(time.Millisecond, draw)
		})
		c.Node("a", main)
		c.Node("b", main)
		c.Faults = schedule(at(time.Second, sim.Crash{}), at(2*time.Second, sim.Recover{}))
	}).errors)
}

func TestPollingForADelayedGoroutineIsNoSpinLoop(t *testing.T) { inBothPlaces(t, testPollingInAHunt) }

func testPollingInAHunt(t *testing.T, place placer) {
	r := hunt(t, 30, place(alone(func() {
		echo := make(chan bool)
		go func() {
			for range echo {
			}
		}()
		for _, poll := range []func(){func() {}, runtime.Gosched, func() { echo <- true }} {
			for range 5 {
				var done atomic.Bool
				go done.Store(true)
				for !done.Load() {
					poll()
				}
			}
		}
	})))
	require.Empty(t, r.errors)
}

func TestSpinLoopIsReportedUnderAStrategy(t *testing.T) { inBothPlaces(t, testSpinLoopUnderAStrategy) }

func testSpinLoopUnderAStrategy(t *testing.T, place placer) {
	repro := filepath.Join(t.TempDir(), "repro.json")
	require.NoError(t, os.WriteFile(repro, fmt.Appendf(nil, `{"format": "lightcone kept 2", "test": %q, "seed": 1,
		"run": {"strategy": {"order": "pos"}}}`, t.Name()), 0o644))
	setFlag(t, "sim.repro", repro)
	fails(t, 1, place(func(c *cluster) {
		c.SpinLimit = 100 * time.Millisecond
		c.Client("solo", does(func() {
			for never := new(atomic.Bool); !never.Load(); {
			}
		}))
	}), "spin loop\n.*virtual time cannot advance on solo", `directed_test.go:\d+`)
}

func TestHuntRaisesNoFalseAlarmAboutWhatNodesShare(t *testing.T) {
	for _, name := range sharedLockCases {
		t.Run(name, func(t *testing.T) {
			require.Empty(t, hunt(t, 12, func(c *cluster) {
				sharedLocks(name)(c)
				c.Stall = 0
			}).errors)
		})
	}
	t.Run("channels", func(t *testing.T) { require.Empty(t, hunt(t, 20, sharedChannels).errors) })
}

func TestNodeThatCrashesWhileItPrintsBlocksNoOther(t *testing.T) {
	inBothPlaces(t, testCrashWhilePrinting)
}

func testCrashWhilePrinting(t *testing.T, place placer) {
	require.Empty(t, hunt(t, 20, place(func(c *cluster) {
		c.Stall = time.Millisecond // for the seeds that run the cluster as written
		c.Node("server", does(func() {
			for {
				fmt.Println("serving")
				time.Sleep(100 * time.Microsecond)
			}
		}))
		c.Client("client", does(func() {
			time.Sleep(time.Second / 4)
			clustertest.Within(10*time.Second, "printing", func() { fmt.Println("done") })
		}))
		var crashes []sim.At
		for d := 5 * time.Millisecond; d < time.Second/4; d += 5 * time.Millisecond {
			crashes = append(crashes, at(d, sim.Crash{}), at(d+time.Millisecond, sim.Recover{}))
		}
		c.Faults = schedule(crashes...)
	})).errors)
}
