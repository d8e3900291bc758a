//go:build linux

package clustertest_test

import (
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/clustertest"
)

func createSynced(name, text string) {
	f := must(os.Create(name))
	defer f.Close()
	must(f.WriteString(text))
	must(0, f.Sync())
}

// compacting has a store that logs five records a second, and replaces its snapshot once in 100 seconds. If careless is
// set, it removes the old snapshot first.
func compacting(careless bool) func(*cluster) {
	return func(c *cluster) {
		db := c.Node("db", func() error {
			if _, err := os.Stat("log"); err != nil {
				createSynced("snapshot", "empty")
				syncDir()
			} else if _, err := os.Stat("snapshot"); err != nil {
				clustertest.Fail("a snapshot exists", "%v", err)
			}
			log := must(os.OpenFile("log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644))
			syncDir()
			for now := range time.Tick(200 * time.Millisecond) {
				must(log.WriteString("record"))
				must(0, log.Sync())
				if now.UnixMilli()%100_000/200 != 250 {
					continue
				}
				createSynced("new", "state")
				if careless {
					must(0, os.Remove("snapshot"))
				}
				must(0, os.Rename("new", "snapshot"))
				syncDir()
			}
			return nil
		})
		c.Duration = 101 * time.Second
		c.FileSystem = clustertest.Ordered
		c.Faults = schedule(at(time.Second, sim.Crash{Node: db}), at(99*time.Second, sim.Recover{Node: db}))
		if tier.IsFull() {
			c.Faults = []sim.Fault{fault.Chaos(100*time.Second, []sim.NodeID{db})}
		}
	}
}

func TestHuntCutsThePowerBetweenTwoRareCalls(t *testing.T) { inBothPlaces(t, testRareWindow) }

func testRareWindow(t *testing.T, place placer) {
	t.Run("careless", func(t *testing.T) {
		seeds := 500 // about one in a hundred fails
		windows := `(power failure|kill) after Remove at failpoint_test.go:\d+, before Rename at failpoint_test.go:\d+`
		if tier.IsFull() {
			seeds = 1500
			// Few seeds fail, and the reported one may have kept the removal and undone the rename.
			windows += `|power failure after Rename at failpoint_test.go:\d+, before Sync at files_test.go:\d+`
		}
		report := hunt(t, seeds, place(compacting(true))).errors
		require.Regexp(t, "db: ("+windows+")", report)
		require.NotContains(t, report, sim.Nondeterminism.String())
	})
	t.Run("correct", func(t *testing.T) { require.Empty(t, hunt(t, 60, place(compacting(false))).errors) })
}

// busyPair has a server that keeps writing a file and a connection, and that reports what it notices. It is armed 25
// times in the first 50 seconds.
func busyPair(how string, notice func(what string)) func(*cluster) {
	return func(c *cluster) {
		server := c.Node("server", func() error {
			if clustertest.Now() > 0 {
				notice("restart")
			}
			conn, err := net.Dial("tcp", "sink:80")
			for ; err != nil; conn, err = net.Dial("tcp", "sink:80") {
				time.Sleep(10 * time.Millisecond)
			}
			var mu sync.Mutex
			for {
				before := time.Now()
				mu.Lock()
				if errors.Is(os.WriteFile("file", []byte("x"), 0o644), syscall.EIO) {
					notice("error")
				}
				if _, err := conn.Write([]byte("x")); err != nil {
					notice("reset")
					conn = must(net.Dial("tcp", "sink:80"))
				}
				mu.Unlock()
				if time.Sleep(10 * time.Millisecond); time.Since(before) > 12*time.Millisecond {
					notice("slowness")
				}
			}
		})
		c.Node("sink", serving(func(conn net.Conn) {
			for b := make([]byte, 1000); ; {
				before := time.Now()
				if _, err := conn.Read(b); err != nil {
					return
				}
				if how == sim.FailpointStall && time.Since(before) > 100*time.Millisecond {
					notice("silence")
				}
			}
		}))
		c.Faults = []sim.Fault{armedInOddSeconds(server, how)}
	}
}

func armedInOddSeconds(node sim.NodeID, how string) (armings sim.Schedule) {
	for i := range 25 {
		start := time.Duration(1+2*i) * time.Second
		armed := sim.Failpoints{Name: fmt.Sprint("a", i), Node: node, How: how}
		armings = append(armings, at(start, armed), at(start+time.Second, sim.Undo(armed)))
	}
	return armings
}

func TestEveryFailpointHasItsEffect(t *testing.T) { inBothPlaces(t, testEffectsOfFailpoints) }

func TestEveryFailpointHasItsEffectOnAPeerInTheSharedProcess(t *testing.T) {
	testEffectsOfFailpoints(t, firstInOwnProcess)
}

func testEffectsOfFailpoints(t *testing.T, place placer) {
	for how, want := range map[string]struct{ noticed, reported string }{
		sim.FailpointCrash: {"restart", "power failure after"},
		sim.FailpointKill:  {"restart", "kill after"},
		sim.FailpointPause: {"slowness", "pause of"},
		sim.FailpointDelay: {"slowness", "delay of"},
		sim.FailpointError: {"error", "disk error in WriteFile"},
		sim.FailpointReset: {"reset", "reset of the connection to sink"},
		sim.FailpointStall: {"silence", "stall of the connection to sink"},
	} {
		t.Run(how, func(t *testing.T) {
			notice := func(what string) { clustertest.Fail(what, "noticed") }
			fails(t, 2, place(busyPair(how, notice)),
				`"`+want.noticed+`" violated`, `server: `+want.reported+`.* at failpoint_test.go:\d+`)
		})
	}
}

func TestEffectsEndWithTheFailpoints(t *testing.T) { inBothPlaces(t, testEndOfEffects) }

func testEndOfEffects(t *testing.T, place placer) {
	for _, how := range sim.FailpointEffects() {
		if how == sim.FailpointDNS || how == sim.FailpointCrashInSync { // the pair neither looks up a name nor syncs
			continue
		}
		t.Run(how, func(t *testing.T) {
			passes(t, 2, place(busyPair(how, func(what string) {
				// The server is armed in the odd seconds. TCP needs its backoff after a stall.
				if now := time.Duration(clustertest.Now()); now%(2*time.Second) > 50*time.Millisecond && now/time.Second%2 == 0 && what != "silence" {
					clustertest.Fail(what, "noticed at %v", now)
				}
			})))
		})
	}
}

// halfUpdated has a server that advances an index and then its data, while another goroutine saves both if saves is set.
// No system call lies between the two updates. The server is armed 25 times, and reports each restart.
func halfUpdated(how string, saves bool, restarted func(saved []byte)) func(*cluster) {
	return func(c *cluster) {
		db := c.Node("db", func() error {
			if clustertest.Now() > 0 {
				saved, _ := os.ReadFile("state")
				restarted(saved)
			}
			var index, data atomic.Uint32
			go func() {
				time.Sleep(time.Microsecond) // the two goroutines never run at the same time
				for range time.Tick(20 * time.Millisecond) {
					index.Add(1)
					data.Add(1)
				}
			}()
			f := must(os.OpenFile("state", os.O_CREATE|os.O_WRONLY, 0o644))
			syncDir()
			for range time.Tick(50 * time.Millisecond) {
				if saves {
					must(f.WriteAt([]byte{byte(index.Load()), byte(data.Load())}, 0))
					must(0, f.Sync())
				}
			}
			return nil
		})
		c.Duration = 52 * time.Second
		c.Faults = []sim.Fault{armedInOddSeconds(db, how)}
	}
}

func TestLateCrashKeepsAHalfUpdatedState(t *testing.T) { inBothPlaces(t, testLateCrash) }

func testLateCrash(t *testing.T, place placer) {
	check := func(saved []byte) {
		if len(saved) == 2 && saved[0] == saved[1]+1 {
			clustertest.Fail("the index matches the data", "%v", saved)
		}
	}
	for how, text := range map[string]string{sim.FailpointLateCrash: "power failure", sim.FailpointLateKill: "kill"} {
		t.Run(how, func(t *testing.T) {
			fails(t, 20, place(halfUpdated(how, true, check)), `db: `+text+` during the delay before Add at failpoint_test.go:\d+`)
		})
	}
	t.Run("a crash at a system call misses it", func(t *testing.T) {
		passes(t, 20, place(halfUpdated(sim.FailpointCrash, true, check)))
	})
}

func TestLateCrashIsLeftOutIfNoFileChanges(t *testing.T) {
	inBothPlaces(t, testLateCrashWithoutChanges)
}

func testLateCrashWithoutChanges(t *testing.T, place placer) {
	passes(t, 10, place(halfUpdated(sim.FailpointLateCrash, false, func([]byte) { clustertest.Fail("no restart", "restarted") })))
}

// acknowledging has a server that saves a count ten times a second, and sends to a peer during each sync. If early is set,
// that counts as an acknowledgment. It is armed 25 times.
func acknowledging(early bool) func(*cluster) {
	return func(c *cluster) {
		db := c.Node("db", func() error {
			f := must(os.OpenFile("log", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644))
			syncDir()
			saved := must(f.Stat()).Size()
			reportRecovered(saved)
			conn := must(net.Dial("udp", "peer:80"))
			for range time.Tick(100 * time.Millisecond) {
				must(f.Write([]byte("x")))
				saved++
				synced := make(chan error)
				go func() { synced <- f.Sync() }()
				time.Sleep(time.Nanosecond) // the sync has begun
				conn.Write([]byte("x"))
				if early {
					reportAcknowledged(saved)
				}
				must(0, <-synced)
				reportAcknowledged(saved)
			}
			return nil
		})
		checkDurability(c, "acknowledged writes survive", db)
		c.Node("peer", does(func() {}))
		c.Duration = 52 * time.Second
		c.Faults = []sim.Fault{armedInOddSeconds(db, sim.FailpointCrashInSync)}
	}
}

func TestCrashInSyncLosesAnEarlyAcknowledgment(t *testing.T) {
	inBothPlaces(t, testEarlyAcknowledgment)
}

func testEarlyAcknowledgment(t *testing.T, place placer) {
	fails(t, 1, place(acknowledging(true)), "acknowledged writes survive", `db: power failure during a sync, after Write at failpoint_test.go:\d+`)
}

func TestCrashInSyncLosesNothingThatWasSynced(t *testing.T) {
	inBothPlaces(t, testAcknowledgmentAfterSync)
}

func testAcknowledgmentAfterSync(t *testing.T, place placer) {
	passes(t, 3, place(acknowledging(false)))
}
