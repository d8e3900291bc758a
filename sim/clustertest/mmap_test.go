//go:build linux

package clustertest_test

import (
	"bytes"
	"os"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"lightcone/sim"
	"lightcone/sim/clustertest"
)

const mappedPages = 4

// storeAndStop has a node that stores a 1 in each page of a mapped file and syncs only the second page. After a fault, it
// passes the first byte of each page to restarted.
func storeAndStop(c *cluster, stop sim.Action, restarted func(found []byte)) {
	page := os.Getpagesize()
	db := c.Node("db", does(func() {
		isRestart := hasRestarted()
		f := must(os.OpenFile("pages", os.O_RDWR|os.O_CREATE, 0o644))
		if !isRestart {
			f.Write(make([]byte, mappedPages*page))
			f.Sync()
		}
		m := must(unix.Mmap(int(f.Fd()), 0, mappedPages*page, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED))
		var found []byte
		for i := range mappedPages {
			found = append(found, m[i*page])
			m[i*page] = 1
		}
		if isRestart {
			restarted(found)
		}
		unix.Msync(m[page:2*page], unix.MS_SYNC)
	}))
	c.Duration = 3 * time.Second
	c.Faults = schedule(at(time.Second, stop), at(2*time.Second, sim.Recover{Node: db}))
}

func TestPowerFailureLosesMappedPagesIndependentlyUnlessSynced(t *testing.T) {
	inBothPlaces(t, testLossOfMappedPages)
}

func testLossOfMappedPages(t *testing.T, place placer) {
	passes(t, 60, place(func(c *cluster) {
		reportAllLost := sometimesReported(c, "all unsynced pages are lost")
		reportReordered := sometimesReported(c, "a later page is kept and an earlier one lost")
		storeAndStop(c, sim.Crash{Node: 0}, func(found []byte) {
			if found[1] != 1 {
				clustertest.Fail("the synced page survives", "found %v", found)
			}
			if bytes.Equal(found, []byte{0, 1, 0, 0}) {
				reportAllLost()
			}
			if found[0] < found[3] {
				reportReordered()
			}
		})
	}))
}

func TestKillKeepsStoresToAMapping(t *testing.T) { inBothPlaces(t, testMappingAfterAKill) }

func testMappingAfterAKill(t *testing.T, place placer) {
	passes(t, 5, place(func(c *cluster) {
		reportRestart := sometimesReported(c, "the node restarts")
		storeAndStop(c, clustertest.Kill{Node: 0}, func(found []byte) {
			if bytes.Contains(found, []byte{0}) {
				clustertest.Fail("the page cache survives", "found %v", found)
			}
			reportRestart()
		})
	}))
}

func TestMsyncOfTwoMappingsWaitsForBothAndWakesItsCallerOnce(t *testing.T) {
	passes(t, 3, alone(func() {
		page := os.Getpagesize()
		const readWrite = unix.PROT_READ | unix.PROT_WRITE
		m := must(unix.Mmap(-1, 0, 2*page, readWrite, unix.MAP_PRIVATE|unix.MAP_ANON))
		for i, name := range []string{"a", "b"} {
			f := must(os.Create(name))
			f.Truncate(int64(page))
			addr := unsafe.Pointer(&m[i*page])
			must(unix.MmapPtr(int(f.Fd()), 0, addr, uintptr(page), readWrite, unix.MAP_SHARED|unix.MAP_FIXED))
			m[i*page] = 1
		}
		unix.Msync(m, unix.MS_SYNC)
		start := time.Now()
		time.Sleep(time.Second)
		if slept := time.Since(start); slept < time.Second {
			clustertest.Fail("a sleep takes its time", "it took %v", slept)
		}
	}))
}

func TestCrashReleasesFileLocks(t *testing.T) {
	for name, stop := range map[string]sim.Action{"crash": sim.Crash{Node: 0}, "kill": clustertest.Kill{Node: 0}} {
		t.Run(name, func(t *testing.T) {
			passes(t, 1, func(c *cluster) {
				c.Node("db", func() error {
					fd := must(syscall.Open("lock", os.O_RDWR|os.O_CREATE, 0o644))
					if err := unix.FcntlFlock(uintptr(fd), unix.F_SETLK, &unix.Flock_t{Type: unix.F_WRLCK}); err != nil {
						return err
					}
					unix.FcntlFlock(uintptr(fd), unix.F_SETLK, &unix.Flock_t{Type: unix.F_UNLCK, Len: 1})
					if err := unix.FcntlFlock(uintptr(fd), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_WRLCK, Len: 1}); err != nil {
						return err
					}
					return unix.Flock(fd, unix.LOCK_EX|unix.LOCK_NB)
				})
				c.Faults = schedule(at(time.Second, stop), at(2*time.Second, sim.Recover{Node: 0}))
			})
		})
	}
}

func TestStandardErrorCanBeRedirectedToAFile(t *testing.T) {
	passes(t, 1, alone(func() {
		f := must(os.Create("errors"))
		syscall.Dup3(int(f.Fd()), syscall.Stderr, 0)
		f.Close()
		os.Stderr.WriteString("redirected")
		if text := string(must(os.ReadFile("errors"))); text != "redirected" {
			clustertest.Fail("the file gets the text", "it has %q", text)
		}
	}))
}

func TestMappingAndItsDescriptorReportASyncErrorOnce(t *testing.T) {
	passes(t, 1, func(c *cluster) {
		c.Client("solo", does(func() {
			time.Sleep(time.Second)
			other := must(os.Create("f"))
			must(unix.Mmap(int(other.Fd()), 0, 1, unix.PROT_READ, unix.MAP_SHARED))
			f := must(os.Create("f"))
			m := must(unix.Mmap(int(f.Fd()), 0, 1, unix.PROT_READ, unix.MAP_SHARED))
			f.WriteString("data")
			require.ErrorIs(t, unix.Msync(m, unix.MS_SYNC), syscall.EIO)
			require.NoError(t, f.Sync())
			require.ErrorIs(t, other.Sync(), syscall.EIO)
		}))
		c.Faults = schedule(at(time.Millisecond, clustertest.FailSync{}))
	})
}
