//go:build linux

package clustertest_test

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
	"unique"
	"weak"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/clustertest"
)

func TestUnlockedWritesMixFrames(t *testing.T) { inBothPlaces(t, testMixedFrames) }

func testMixedFrames(t *testing.T, place placer) {
	frames := func(locked bool) func(*cluster) {
		return alone(func() {
			listener := must(net.Listen("tcp", ":80"))
			conn := must(net.Dial("tcp", "solo:80"))
			var mu sync.Mutex
			for i := range 4 {
				header := fmt.Append(nil, i)
				body := fmt.Appendln(nil, i)
				go func() {
					if locked {
						mu.Lock()
						defer mu.Unlock()
					}
					conn.Write(header)
					conn.Write(body)
				}()
			}
			r := bufio.NewReader(must(listener.Accept()))
			for range 4 {
				if frame := must(r.ReadString('\n')); len(frame) != 3 || frame[0] != frame[1] {
					clustertest.Fail("whole frames", "%q", frame)
				}
			}
		})
	}
	t.Run("unlocked", func(t *testing.T) { fails(t, 20, place(frames(false)), `"whole frames" violated`) })
	t.Run("locked", func(t *testing.T) { passes(t, 20, place(frames(true))) })
}

func TestCheckingForAFileRacesWithCreatingIt(t *testing.T) { inBothPlaces(t, testRaceForAFile) }

func testRaceForAFile(t *testing.T, place placer) {
	fails(t, 20, place(alone(func() {
		created := make(chan bool, 4)
		for range cap(created) {
			go func() {
				_, err := os.Stat("dir")
				created <- err == nil || os.Mkdir("dir", 0o755) == nil
			}()
		}
		for range cap(created) {
			if !<-created {
				clustertest.Fail("one creator", "")
			}
		}
	})), `"one creator" violated`)
}

func TestGoroutineIsDelayedWhileItHoldsALock(t *testing.T) { inBothPlaces(t, testDelayUnderALock) }

func testDelayUnderALock(t *testing.T, place placer) {
	fails(t, 10, place(func(c *cluster) {
		c.Stall = time.Millisecond
		c.Client("solo", does(func() {
			var mu sync.Mutex
			for range 1000 {
				mu.Lock()
				start := time.Now()
				sink.Store([]byte{})
				if time.Since(start) > 0 {
					clustertest.Fail("critical sections take no time", "")
				}
				mu.Unlock()
			}
		}))
	}), "critical sections take no time")
}

// registry stands for a library's package variable. Its two counts are equal except during an update.
type registry struct {
	mu            sync.RWMutex
	first, second atomic.Int32
}

func (r *registry) update() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.first.Add(1)
	os.WriteFile("registered", nil, 0o644)
	r.second.Add(1)
}

func (r *registry) check() error {
	if r.first.Load() != r.second.Load() {
		return errors.New("half an update")
	}
	return nil
}

func (r *registry) checkLocked() error {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.check()
}

var sharedLockCases = []string{"crash", "pause", "exit", "invariant", "invariant with a lock"}

// sharedLocks returns a correct cluster whose nodes share locks, and that has one of sharedLockCases.
func sharedLocks(name string) func(*cluster) {
	return func(c *cluster) {
		var shared registry
		use := func() {
			shared.update()
			log.Print("updated")
			must(0, shared.checkLocked())
			must(net.LookupHost("server"))
			time.Sleep(time.Millisecond)
		}
		c.Stall = 20 * time.Millisecond
		c.Restart = time.Millisecond
		c.Node("server", does(func() {
			for range 3 {
				go func() {
					for {
						use()
					}
				}()
			}
			if name == "exit" {
				time.Sleep(20 * time.Millisecond)
				os.Exit(1)
			}
		}))
		c.Client("client", does(func() {
			for clustertest.Now() < sim.Time(time.Second/2) {
				clustertest.Within(10*time.Second, "an update", use)
			}
		}))
		switch name {
		case "crash":
			var crashes []sim.At
			for d := 20 * time.Millisecond; d < time.Second/2; d += 20 * time.Millisecond {
				crashes = append(crashes, at(d, sim.Crash{}), at(d+time.Millisecond, sim.Recover{}))
			}
			c.Faults = schedule(crashes...)
		case "pause":
			c.Faults = schedule(at(100*time.Millisecond, sim.Pause{}), at(time.Minute, sim.Resume{}))
		case "invariant":
			c.Always("whole updates", shared.check)
		case "invariant with a lock":
			c.Always("whole updates", shared.checkLocked)
		}
	}
}

func TestDelaysWithSharedLocksRaiseNoFalseAlarm(t *testing.T) {
	for _, name := range sharedLockCases {
		t.Run(name, func(t *testing.T) { passes(t, 8, sharedLocks(name)) })
	}
}

func TestPoolBelongsToOneIncarnation(t *testing.T) {
	passes(t, 1, func(c *cluster) {
		var pool sync.Pool
		use := does(func() {
			require.Nil(t, pool.Get())
			pool.Put(new("first"))
			pool.Put(new("second"))
			time.Sleep(time.Second)
			require.Equal(t, new("second"), pool.Get())
		})
		c.Node("a", use)
		c.Node("b", use)
		c.Faults = schedule(at(2*time.Second, sim.Crash{}), at(3*time.Second, sim.Recover{}))
	})
}

// observeCollector sends what it can see of the garbage collector over the network, and thus into the digest.
func observeCollector() {
	conn := must(net.Dial("udp", "solo:9"))
	var freed atomic.Int32
	var pointers []weak.Pointer[[64]byte]
	for i := range 60 {
		value := new([64]byte)
		pointers = append(pointers, weak.Make(value))
		runtime.AddCleanup(value, func(int) { freed.Add(1) }, 0)
		runtime.SetFinalizer(new([64]byte), func(*[64]byte) { freed.Add(1) })
		sink.Store(make([]byte, 1<<20))
		time.Sleep(time.Second)

		keys := map[any]int{}
		for j := range 20 {
			keys[unique.Make(fmt.Sprint(j))] = j
			keys[new(int)] = -j
		}
		for _, j := range keys {
			fmt.Fprint(conn, j)
		}
		id := make(chan string)
		go func() {
			stack := make([]byte, 64)
			id <- strings.Fields(string(stack[:runtime.Stack(stack, false)]))[1]
		}()
		fmt.Fprint(conn, pointers[i/2].Value() == nil, freed.Load(), <-id)
	}
}

func TestGarbageCollectorCannotChangeARun(t *testing.T) { inBothPlaces(t, testGarbageCollector) }

func testGarbageCollector(t *testing.T, place placer) {
	digests := map[string]bool{}
	for _, setting := range []string{"GOGC=5", "GOGC=400", "GOGC=off"} {
		t.Run(setting, func(t *testing.T) {
			clustertest.SetWorkerEnvironment(t, setting)
			r := record(t, 1, place(alone(observeCollector)))
			require.Empty(t, r.errors)
			digests[digestOf.FindString(r.logs)] = true
		})
	}
	require.LessOrEqual(t, len(digests), 1)
}

func TestLoggedPointerIsNotBlamed(t *testing.T) { inBothPlaces(t, testLoggedPointer) }

func testLoggedPointer(t *testing.T, place placer) {
	report := fails(t, 1, place(func(c *cluster) {
		leak := fmt.Sprint(os.Getpid()) // the real one, since this is not a node
		c.Client("solo", does(func() {
			log.Printf("object %p, worker %s", new(int), leak)
			time.Sleep(time.Second)
			io.WriteString(must(net.Dial("udp", "other:9")), leak)
		}))
		c.Node("other", does(func() {}))
	}), "two runs of this seed differ", `one run: +1\.000000s solo sends`)
	require.NotContains(t, report, "object 0x")
}
