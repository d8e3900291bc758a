//go:build linux

package clustertest_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
	"lightcone/sim"
	"lightcone/sim/clustertest"
)

// models lists the file-system models, the strongest first.
var models = []clustertest.FileSystem{clustertest.Ext4, clustertest.Ordered, clustertest.Writeback, clustertest.POSIX}

const outagePeriod = 50 * time.Millisecond

// keepLedger remembers the last number that it was sent, and answers a question mark with it. A variable would not
// survive the crash of a node that has its own process.
func keepLedger() {
	socket := must(net.ListenPacket("udp", ":1"))
	last := "0"
	for buffer := make([]byte, 16); ; {
		n, from, _ := socket.ReadFrom(buffer)
		if text := string(buffer[:n]); text == "?" {
			socket.WriteTo([]byte(last), from)
		} else {
			last = text
		}
	}
}

func askLedger(ledger net.Conn) int {
	buffer := make([]byte, 16)
	for {
		fmt.Fprint(ledger, "?")
		if n, err := ledger.Read(buffer); err == nil { // at the start, it may not be listening yet
			return must(strconv.Atoi(string(buffer[:n])))
		}
	}
}

// crashing returns a cluster that runs a store through outages. If the store's check fails, it calls broken.
func crashing(s store, outages int, with hardship, broken func(error)) func(*cluster) {
	return func(c *cluster) {
		db := c.Node("db", func() error {
			ledger := must(net.Dial("udp", "ledger:1"))
			acknowledged := askLedger(ledger)
			if err := s.recover(acknowledged); err != nil && !errors.Is(err, syscall.EIO) && !errors.Is(err, syscall.ENOSPC) {
				broken(err)
			}
			for {
				if s.save(acknowledged+1) == nil {
					acknowledged++
					fmt.Fprint(ledger, acknowledged)
				}
				time.Sleep(rand.N(time.Millisecond))
			}
		})
		c.Node("ledger", does(keepLedger))
		c.Network = sim.ConstantDelay(time.Microsecond) // keeps the order, and takes far less time than a disk
		var plan sim.Schedule
		for i := range outages {
			start := time.Duration(i) * outagePeriod
			switch with {
			case ioErrors:
				plan = append(plan, at(start+5*time.Millisecond, sim.FullDisk{Name: "full", Node: db}))
				plan = append(plan, at(start+10*time.Millisecond, sim.Heal{Name: "full"}))
			case kills:
				plan = append(plan, at(start+rand.N(9*time.Millisecond), clustertest.Kill{Node: db}))
				plan = append(plan, at(start+10*time.Millisecond, sim.Recover{Node: db}))
			}
			plan = append(plan, at(start+11*time.Millisecond+rand.N(15*time.Millisecond), sim.Crash{Node: db}))
			plan = append(plan, at(start+outagePeriod-time.Millisecond, sim.Recover{Node: db}))
		}
		c.Faults = []sim.Fault{plan}
		c.Duration = time.Duration(outages+1) * outagePeriod
		c.Restart = time.Millisecond
	}
}

func failRecovery(err error) { clustertest.Fail("recovers", "%v", err) }

// catches sets up a cluster that must expose a store's bug in some run, which then ends. That is a property to reach
// instead of a failure, which saves the time to minimize it.
func catches(c *cluster, s store, outages int, with hardship) {
	reportCatch := sometimesReported(c, "the bug is caught")
	crashing(s, outages, with, func(error) {
		reportCatch()
		fmt.Fprint(must(net.Dial("udp", "observer:1")), "caught")
	})(c)
	c.Client("observer", does(func() {
		socket := must(net.ListenPacket("udp", ":1"))
		socket.SetDeadline(time.Now().Add(time.Duration(outages) * outagePeriod))
		socket.ReadFrom(make([]byte, 16))
	}))
}

// survives sets up a cluster in which a store must recover from every outage, and must also make progress.
func survives(c *cluster, s store, outages int, with hardship) {
	reportProgress := sometimesReported(c, "it stores a number for each outage")
	save := s.save
	s.save = func(n int) error {
		if n > outages {
			reportProgress()
		}
		return save(n)
	}
	crashing(s, outages, with, failRecovery)(c)
}

func TestStoresBreakUnderExactlyTheModelsThatAllowTheirBugs(t *testing.T) {
	inBothPlaces(t, testStores)
}

func testStores(t *testing.T, place placer) {
	try := func(t *testing.T, s store, model clustertest.FileSystem, with hardship, breaks bool) {
		t.Run(fmt.Sprint(s.name, "/", model, "/", with), func(t *testing.T) {
			passes(t, tier.Size(1, 1, 10), place(func(c *cluster) {
				if breaks {
					catches(c, s, 1000, with)
				} else {
					survives(c, s, 40, with)
				}
				c.FileSystem = model
				c.IOErrors = with == ioErrors
			}))
		})
	}
	for _, s := range stores {
		for i, model := range models {
			allowed := s.breaksUnder != "" && i >= slices.Index(models, s.breaksUnder)
			try(t, s, model, s.needs, allowed)
		}
		switch {
		case s.needs != "":
			try(t, s, clustertest.Ordered, "", false)
		case s.breaksUnder == "":
			try(t, s, clustertest.POSIX, kills, false)
			try(t, s, clustertest.POSIX, ioErrors, false)
		}
	}
}

func storeNamed(name string) store {
	return stores[slices.IndexFunc(stores, func(s store) bool { return s.name == name })]
}

func TestFailureNamesTheModelsUnderWhichItHappens(t *testing.T) {
	inBothPlaces(t, testModelsOfAFailure)
}

func testModelsOfAFailure(t *testing.T, place placer) {
	fails(t, 10, place(func(c *cluster) {
		c.FileSystem = clustertest.POSIX
		acrossCrash(c, func() {
			writeSynced("state", "old")
			syncDir()
			writeSynced("state.tmp", "new")
			must(0, os.Rename("state.tmp", "state"))
			writeSynced("other", "on ext4, this commits the rename")
		}, func() {
			if got := string(must(os.ReadFile("state"))); got != "new" {
				clustertest.Fail("replaced", "found %q", got)
			}
		})
	}), `File systems: fails under ordered, writeback and posix; not seen in 50 reruns under ext4, which is no proof\n`,
		`ext4 0 of 50, ordered 3 of \d+`)
}

func TestHuntTriesKillsAndSyncErrors(t *testing.T) { inBothPlaces(t, testHuntOfKillsAndSyncErrors) }

func testHuntOfKillsAndSyncErrors(t *testing.T, place placer) {
	for _, name := range []string{"trusts the cache after a kill", "ignores a sync error"} {
		t.Run(name, func(t *testing.T) {
			r := hunt(t, 60, place(func(c *cluster) { catches(c, storeNamed(name), 10, "") }))
			require.Empty(t, r.errors)
		})
	}
}

func TestHuntTriesWeakerModelsAndMinimizesToTheStrongest(t *testing.T) {
	inBothPlaces(t, testHuntOfWeakerModels)
}

func testHuntOfWeakerModels(t *testing.T, place placer) {
	s := storeNamed("one append without checksum")
	s.save = appendAgain // has the same bug, but survives a failed sync
	report := hunt(t, 30, place(crashing(s, 10, "", failRecovery))).errors
	require.Regexp(t, `with Cluster.FileSystem="writeback"\n(.*\n)*.* crash db: lost \d+ unsynced bytes of /data/log, leaving`, report)
	require.Contains(t, report, "File systems: fails under writeback and posix; not seen in 50 reruns under ext4 and ordered")
	repro := regexp.MustCompile(`-sim.repro=(\S+)`).FindStringSubmatch(report)[1]
	require.Contains(t, string(must(os.ReadFile(repro))), `"file-system": "writeback"`)
}

func TestHuntKeepsAChosenModel(t *testing.T) { inBothPlaces(t, testHuntOfAChosenModel) }

func testHuntOfAChosenModel(t *testing.T, place placer) {
	r := hunt(t, 20, place(func(c *cluster) {
		crashing(storeNamed("create without directory sync"), 4, "", failRecovery)(c)
		c.FileSystem = clustertest.Ordered
	}))
	require.Empty(t, r.errors)
}

func TestKillKeepsThePageCacheUntilThePowerFails(t *testing.T) {
	inBothPlaces(t, testPageCacheAfterAKill)
}

func testPageCacheAfterAKill(t *testing.T, place placer) {
	write := func() { must(0, os.WriteFile("f", []byte("unsynced"), 0o644)) }
	kill := at(time.Second, clustertest.Kill{})
	t.Run("kill", func(t *testing.T) {
		passes(t, 10, place(func(c *cluster) {
			acrossCrash(c, write, func() { require.Equal(t, "unsynced", string(must(os.ReadFile("f")))) }, kill)
		}))
	})
	t.Run("power failure while down", func(t *testing.T) {
		fails(t, 10, place(func(c *cluster) {
			acrossCrash(c, write, func() { must(os.ReadFile("f")) }, kill, at(1500*time.Millisecond, sim.Crash{}))
		}), `crash solo: undid the creation of /data/f`)
	})
}

func TestKeptCaseStoresKillsAndFailedSyncs(t *testing.T) {
	// The cluster has no faults of its own, so they can come only from the file in testdata/kept.
	fails(t, 1, func(c *cluster) {
		crashing(storeNamed("ignores a sync error"), 1, "", failRecovery)(c)
		c.Faults = nil
	}, `kept case`, `fail the next sync of db\n.* kill db; 21ms recover db\n.* crash db: .*whose sync had failed`)
}

func TestSyncAfterAKillCoversTheInterruptedOne(t *testing.T) { inBothPlaces(t, testSyncAfterAKill) }

func testSyncAfterAKill(t *testing.T, place placer) {
	passes(t, 10, place(func(c *cluster) {
		c.Disk = sim.LatentDisk{Min: time.Second}
		c.Faults = schedule(
			at(500*time.Millisecond, clustertest.Kill{}), at(600*time.Millisecond, sim.Recover{}),
			at(3*time.Second, sim.Crash{}), at(4*time.Second, sim.Recover{}))
		c.Client("solo", does(func() {
			switch now := time.Duration(clustertest.Now()); {
			case now == 0:
				writeSynced("f", "data")
			case now < time.Second:
				must(0, syncing("f")())
				select {}
			}
			require.Equal(t, "data", string(must(os.ReadFile("f"))))
		}))
	}))
}

func TestGivingUpAfterAFailedSyncIsNoFailure(t *testing.T) {
	inBothPlaces(t, testGivingUpAfterAFailedSync)
}

func testGivingUpAfterAFailedSync(t *testing.T, place placer) {
	for name, giveUp := range map[string]func(error) error{
		"error": func(err error) error { return err },
		"panic": func(err error) error { panic(err) },
		"exit":  func(error) error { os.Exit(1); return nil },
	} {
		t.Run(name, func(t *testing.T) {
			passes(t, 1, place(func(c *cluster) {
				reportRestart := sometimesReported(c, "restarted")
				c.Faults = schedule(at(time.Second, clustertest.FailSync{}))
				c.Node("db", func() error {
					if hasRestarted() {
						reportRestart()
					}
					time.Sleep(2 * time.Second)
					if err := createFile(1); err != nil {
						require.ErrorIs(t, err, syscall.EIO)
						return giveUp(err)
					}
					return nil
				})
			}))
		})
	}
}

func TestUnknownFileSystemIsRefused(t *testing.T) {
	fails(t, 1, func(c *cluster) {
		alone(func() {})(c)
		c.FileSystem = "zfs"
	}, `Cluster.FileSystem is "zfs", want one of \["ext4" "ordered" "writeback" "posix"\]`)
}

// replaceFiles replaces two of eight files.
func replaceFiles() {
	for range 2 {
		writeSynced("tmp", strings.Repeat("x", 128<<10))
		must(0, os.Rename("tmp", fmt.Sprint(rand.N(8))))
	}
}

func TestDiskMemoryFollowsTheLiveData(t *testing.T) { requireFlatUsage(t, replaceFiles) }

func TestConnectionToACrashedNodeDoesNotRetainItsFiles(t *testing.T) {
	requireFlatUsage(t, func() {
		replaceFiles()
		must(net.Dial("tcp", "peer:80"))
	}, func(c *cluster) {
		c.Node("peer", serving(func(conn net.Conn) {
			time.Sleep(time.Hour)
			conn.Close()
		}))
	})
}

func TestSynchronousWriteSyncsOnlyItsOwnPages(t *testing.T) { inBothPlaces(t, testSynchronousWrite) }

func testSynchronousWrite(t *testing.T, place placer) {
	const far = 1 << 16
	passes(t, 20, place(func(c *cluster) {
		reportLoss := sometimesReported(c, "the other page is lost")
		write := func() {
			plain := must(os.Create("f"))
			plain.Write(make([]byte, far+1))
			plain.Sync()
			plain.WriteAt([]byte{1}, far)
			must(os.OpenFile("f", os.O_WRONLY|os.O_SYNC, 0)).Write([]byte{1})
		}
		acrossCrash(c, write, func() {
			data := must(os.ReadFile("f"))
			require.EqualValues(t, 1, data[0])
			if data[far] == 0 {
				reportLoss()
			}
		}, at(time.Second, sim.Crash{}))
	}))
}

func TestAFailedSyncExcusesNoRuntimeErrorAndNoClient(t *testing.T) {
	inBothPlaces(t, testFailuresAfterAFailedSync)
}

func testFailuresAfterAFailedSync(t *testing.T, place placer) {
	failSync := func() error {
		time.Sleep(time.Second)
		f := must(os.Create("f"))
		f.WriteString("data")
		return f.Sync()
	}
	faults := schedule(at(time.Millisecond, clustertest.FailSync{}))
	t.Run("runtime error", func(t *testing.T) {
		fails(t, 1, place(func(c *cluster) {
			c.Node("db", does(func() {
				if err := failSync(); err != nil {
					_ = err.(*os.LinkError)
				}
			}))
			c.Faults = faults
		}), "panic: interface conversion")
	})
	t.Run("client", func(t *testing.T) {
		fails(t, 1, place(func(c *cluster) {
			c.Client("client", failSync)
			c.Faults = faults
		}), "main returned an error")
	})
}
