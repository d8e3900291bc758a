//go:build linux

package clustertest_test

import (
	"context"
	crand "crypto/rand"
	"crypto/subtle"
	"encoding/json"
	"fmt"
	"hash/maphash"
	"io"
	"iter"
	"maps"
	oldrand "math/rand"
	"math/rand/v2"
	"net"
	"os"
	"os/signal"
	"regexp"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/clock"
	"lightcone/sim"
	"lightcone/sim/clustertest"
)

var sink atomic.Value

// everySource sends the outcome of every source of nondeterminism in the runtime over the network, and thus into the
// digest.
func everySource() {
	conn := must(net.Dial("udp", "solo:9"))
	report := func(v ...any) { fmt.Fprintln(conn, v...) }
	var wg sync.WaitGroup
	var mu sync.Mutex
	var made atomic.Int32
	pool := sync.Pool{New: func() any { return new(made.Add(1)) }}
	ctx, cancel := context.WithCancel(context.Background())
	for g := range 12 {
		child, stop := context.WithCancel(ctx) // more children than fit in a small map
		wg.Go(func() {
			defer stop()
			for range 5 {
				a, b := time.After(time.Second), time.After(time.Second)
				select {
				case <-a:
					report(g, "a")
				case <-b:
					report(g, "b")
				}
				sink.Store(make([]byte, 1<<20)) // garbage collection
				mu.Lock()
				runtime.Gosched()
				x := pool.Get().(*int32)
				report(g, *x, rand.Int(), oldrand.Int(), crand.Text(), maphash.String(maphash.MakeSeed(), "x"), time.Now())
				pool.Put(x)
				mu.Unlock()
			}
			<-child.Done()
			report(g, "canceled")
		})
	}
	type pair struct {
		p *int
		s string
	}
	strs, ptrs, anys, pairs, chans, shared := map[string]int{}, map[*int]int{}, map[any]int{}, map[pair]int{}, map[chan int]int{}, sync.Map{}
	for i := range 2000 {
		strs[fmt.Sprint(i)], ptrs[&i], anys[&i], pairs[pair{&i, "x"}], chans[make(chan int)] = i, i, i, i, i
		shared.Store(&i, i)
	}
	runtime.GC()
	for _, values := range []iter.Seq[int]{maps.Values(strs), maps.Values(ptrs), maps.Values(anys), maps.Values(pairs), maps.Values(chans)} {
		next, stop := iter.Pull(values)
		for range 20 {
			report(next())
		}
		stop()
	}
	shared.Range(func(_, v any) bool { report(v); return v.(int)%10 != 0 })
	report(must(json.Marshal(strs))[:50], must(os.MkdirTemp("", "")), os.Getpid(), runtime.NumCPU(), runtime.GOMAXPROCS(0))
	time.Sleep(time.Minute)
	cancel()
	wg.Wait()
}

var digestOf = regexp.MustCompile(`digest (\w+)`)

// TestDeterminism compares the digests of three seeds under different settings of the real runtime. make
// subjects-portability compares them across architectures, with the race detector and without optimizations.
func TestDeterminism(t *testing.T) { inBothPlaces(t, testDeterminism) }

func testDeterminism(t *testing.T, place placer) {
	digests := map[string]bool{}
	for _, setting := range []string{"GOMAXPROCS=1", "GOMAXPROCS=4", "GOGC=5", "GOGC=off", "GODEBUG=asyncpreemptoff=1"} {
		t.Run(setting, func(t *testing.T) {
			clustertest.SetWorkerEnvironment(t, setting)
			r := record(t, 3, place(alone(everySource)))
			require.Empty(t, r.errors)
			t.Log(r.logs)
			digests[digestOf.FindString(r.logs)] = true
		})
	}
	require.LessOrEqual(t, len(digests), 1)
}

func TestSeedsExploreSchedules(t *testing.T) { inBothPlaces(t, testSchedulesOfSeeds) }

func testSchedulesOfSeeds(t *testing.T, place placer) {
	passes(t, 20, place(func(c *cluster) {
		reports := []func(){sometimesReported(c, "0 first"), sometimesReported(c, "1 first"), sometimesReported(c, "2 first")}
		c.Client("solo", does(func() {
			first := make(chan int, 3)
			for i := range 3 {
				go func() { first <- i }()
			}
			reports[<-first]()
		}))
	}))
}

// Each of these loses an update only if goroutines switch at an operation that does not block.
func TestSwitchPoints(t *testing.T) {
	var plain int32
	var typed atomic.Int32
	var mu sync.Mutex
	box := make(chan int32, 100)
	locked := func(f func()) {
		mu.Lock()
		defer mu.Unlock()
		f()
	}
	for name, test := range map[string]struct {
		increment func()
		lost      bool
	}{
		"atomic function": {func() { atomic.StoreInt32(&plain, atomic.LoadInt32(&plain)+1) }, true},
		"atomic type":     {func() { typed.Store(typed.Load() + 1) }, true},
		"mutex":           {func() { var v int32; locked(func() { v = plain }); locked(func() { plain = v + 1 }) }, true},
		"channel":         {func() { v := int32(len(box)); box <- v; typed.Store(v + 1) }, true},
		"correct":         {func() { locked(func() { plain++ }) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			setup := alone(func() {
				var wg sync.WaitGroup
				for range 10 {
					wg.Go(test.increment)
				}
				wg.Wait()
				if n := plain + typed.Load(); n != 10 {
					clustertest.Fail("no lost update", "counted %d", n)
				}
			})
			if test.lost {
				fails(t, 20, setup, `invariant "no lost update" violated on solo: counted \d`)
			} else {
				passes(t, 20, setup)
			}
		})
	}
}

func TestStall(t *testing.T) {
	for _, stall := range []time.Duration{0, time.Millisecond} {
		t.Run(stall.String(), func(t *testing.T) {
			r := record(t, 10, func(c *cluster) {
				c.Stall = stall
				c.Client("solo", does(func() {
					var n atomic.Int32
					start := time.Now()
					for range 1000 {
						n.Add(1)
					}
					if since(start) > 0 {
						clustertest.Fail("computation takes no time", "")
					}
				}))
			})
			require.Equal(t, stall > 0, r.errors != "", r.errors)
		})
	}
}

func TestSpinningOnAnAtomicLetsOthersRun(t *testing.T) { inBothPlaces(t, testSpinningOnAnAtomic) }

func testSpinningOnAnAtomic(t *testing.T, place placer) {
	passes(t, 8, place(alone(func() {
		var done atomic.Bool
		go done.Store(true)
		for !done.Load() {
		}
	})))
}

func TestClocks(t *testing.T) {
	passes(t, 1, func(c *cluster) {
		c.Clock = func(sim.NodeID, *sim.Rand) sim.Clock {
			return clock.Drift{Offset: -time.Hour, By: 100_000 * clock.PPM}
		}
		c.Faults = schedule(at(15*time.Second, sim.StepWall{By: -time.Minute}), at(25*time.Second, sim.StepClock{By: time.Hour}))
		c.Duration = time.Hour
		c.Client("solo", does(func() {
			start := time.Now()
			require.Equal(t, time.Date(2025, 12, 31, 23, 0, 0, 0, time.UTC), start.UTC().Truncate(time.Microsecond))
			time.Sleep(11 * time.Second)
			require.Equal(t, 10*time.Second, time.Duration(clustertest.Now()).Truncate(time.Microsecond), "the clock is 10% fast")
			<-time.Tick(11 * time.Second)
			require.Equal(t, 22*time.Second, since(start), "a wall clock step does not affect monotonic time")
			require.Equal(t, 22*time.Second-time.Minute, time.Now().Round(0).Sub(start).Round(time.Microsecond))
			ctx, cancel := context.WithTimeout(context.Background(), 30*time.Minute)
			defer cancel()
			<-ctx.Done()
			require.Equal(t, sim.Time(25*time.Second), clustertest.Now(), "a monotonic step fires timers")
		}))
	})
}

func TestCrashAndPause(t *testing.T) {
	passes(t, 3, func(c *cluster) {
		c.SharedMemory = true
		var mu sync.Mutex
		var ticks []time.Duration
		c.Node("server", does(func() {
			defer t.Error("a deferred call ran")
			for {
				time.Sleep(time.Second)
				mu.Lock()
				ticks = append(ticks, time.Duration(clustertest.Now())/time.Millisecond)
				mu.Unlock()
			}
		}))
		const ms = time.Millisecond
		c.Faults = schedule(at(1500*ms, sim.Pause{}), at(4200*ms, sim.Resume{}), at(5500*ms, sim.Crash{}), at(8000*ms, sim.Recover{}))
		c.Duration = 10 * time.Second
		c.Finally("ticks", does(func() { require.Equal(t, []time.Duration{1000, 4200, 5200, 9000, 10000}, ticks) }))
	})
}

func TestRestartAfterExit(t *testing.T) { inBothPlaces(t, testRestartAfterExit) }

func testRestartAfterExit(t *testing.T, place placer) {
	passes(t, 3, place(func(c *cluster) {
		c.Restart, c.Duration = time.Second, 5*time.Second
		server := c.Node("server", func() error {
			if !hasRestarted() {
				must(0, os.WriteFile("unsynced", []byte("kept"), 0o644))
				os.Exit(3)
			}
			require.Equal(t, "kept", string(must(os.ReadFile("unsynced"))), "an exit loses no data")
			if clustertest.Now() == sim.Time(time.Second) {
				return os.ErrInvalid
			}
			require.Equal(t, sim.Time(2*time.Second), clustertest.Now(), "a server that returns nil is not restarted")
			return nil
		})
		restarts := 0
		c.Property(sim.Property{Name: "counts restarts", Check: func(v sim.View) error {
			restarts = v.Incarnation(server)
			return nil
		}})
		c.Finally("starts", does(func() { require.Equal(t, 2, restarts) }))
	}))
}

func TestNodesMayShareChannelsAndLocks(t *testing.T) { passes(t, 5, sharedChannels) }

// sharedChannels is a correct cluster whose nodes share a channel, a condition variable and a wait group.
func sharedChannels(c *cluster) {
	var wg sync.WaitGroup
	values, cond, ready := make(chan int), sync.NewCond(new(sync.Mutex)), false
	wg.Add(1)
	c.Node("producer", does(func() {
		defer wg.Done()
		cond.L.Lock()
		for !ready {
			cond.Wait()
		}
		cond.L.Unlock()
		for i := range 3 {
			values <- i
		}
		close(values)
	}))
	c.Client("consumer", does(func() {
		cond.L.Lock()
		ready = true
		cond.L.Unlock()
		cond.Signal()
		var got []int
		for v := range values {
			got = append(got, v)
		}
		wg.Wait()
		if !slices.Equal(got, []int{0, 1, 2}) {
			clustertest.Fail("all values in order", "got %v", got)
		}
	}))
}

func TestNodeCanUseSynctest(t *testing.T) {
	setup := alone(func() {
		time.Sleep(time.Second)
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			var woken atomic.Bool
			go func() {
				time.Sleep(time.Hour)
				woken.Store(true)
			}()
			synctest.Wait()
			require.False(t, woken.Load())
			time.Sleep(time.Hour)
			synctest.Wait()
			require.True(t, woken.Load())
			require.Equal(t, time.Hour, time.Since(start))
		})
		require.Less(t, clustertest.Now(), sim.Time(time.Minute), "the bubble has its own clock")
	})
	t.Run("as written", func(t *testing.T) { passes(t, 4, setup) })
	t.Run("in a hunt", func(t *testing.T) { require.Empty(t, hunt(t, 10, setup).errors) })
}

func TestNumGoroutineCountsTheGoroutinesOfTheNode(t *testing.T) {
	passes(t, 2, func(c *cluster) {
		sleepers := func(n int) func() error {
			return does(func() {
				require.Equal(t, 1, runtime.NumGoroutine())
				for range n {
					go time.Sleep(2 * time.Second)
				}
				time.Sleep(time.Second)
				require.Equal(t, 1+n, runtime.NumGoroutine())
				time.Sleep(2 * time.Second)
				require.Equal(t, 1, runtime.NumGoroutine())
			})
		}
		c.Client("a", sleepers(3))
		c.Client("b", sleepers(5))
		c.Faults = schedule(at(1500*time.Millisecond, sim.Crash{}), at(1600*time.Millisecond, sim.Recover{}))
	})
}

func TestCommonMainFunctionIdioms(t *testing.T) {
	passes(t, 2, alone(func() {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
		defer stop()
		select {
		case <-ctx.Done():
			t.Error("a signal arrived")
		case <-time.After(time.Minute):
		}
		require.Equal(t, 1, subtle.ConstantTimeByteEq(byte(os.Getpid()), byte(os.Getpid())), "an intrinsic that is inlined into the program")
		require.Equal(t, "solo", must(os.Hostname()))
		require.Equal(t, "/data", must(os.Getwd()))
		r, w, err := os.Pipe()
		require.NoError(t, err)
		go func() {
			w.WriteString("through a pipe")
			w.Close()
		}()
		require.Equal(t, "through a pipe", string(must(io.ReadAll(r))))
	}))
}

func TestTimerThatFiredUnwatchedSendsVirtualTime(t *testing.T) {
	passes(t, 2, alone(func() {
		due := time.Now().Add(time.Second)
		after := time.After(time.Second)
		ticker := time.NewTicker(time.Second)
		selected := time.NewTimer(time.Second)
		time.Sleep(3 * time.Second)
		require.WithinDuration(t, due, <-after, 0)
		require.WithinDuration(t, due, <-ticker.C, 0)
		select {
		case now := <-selected.C:
			require.WithinDuration(t, due, now, 0)
		case <-time.After(time.Hour):
			t.Error("the timer has not fired")
		}
	}))
}
