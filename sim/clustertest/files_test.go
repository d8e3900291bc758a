//go:build linux

package clustertest_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/clustertest"
)

func writeSynced(name, content string) {
	f := must(os.Create(name))
	must(f.WriteString(content))
	must(0, errors.Join(f.Sync(), f.Close()))
}

func syncDir() { must(0, must(os.Open(".")).Sync()) }

// acrossCrash runs before, injects faults, and runs after on the restarted node.
func acrossCrash(c *cluster, before, after func(), faults ...sim.At) {
	if faults == nil {
		faults = []sim.At{at(time.Second, sim.Crash{})}
	}
	c.Faults = schedule(append(faults, at(2*time.Second, sim.Recover{}))...)
	c.Client("solo", does(func() {
		if clustertest.Now() == 0 {
			before()
			select {}
		}
		after()
	}))
}

func TestPackageOS(t *testing.T) {
	passes(t, 1, alone(func() {
		require.NoError(t, os.CopyFS("tree", fstest.MapFS{"a/b/c.txt": {Data: []byte("c")}, "d.txt": {Data: []byte("d")}}))
		require.NoError(t, os.Symlink("a/b/c.txt", "tree/link"))
		require.NoError(t, os.Link("tree/d.txt", "tree/e.txt"))
		require.NoError(t, fstest.TestFS(os.DirFS("tree"), "a/b/c.txt", "d.txt", "e.txt", "link"))
		require.Equal(t, "c", string(must(must(os.OpenRoot("tree")).ReadFile("link"))))
		require.NoError(t, errors.Join(os.Truncate("tree/d.txt", 3), os.Chmod("tree/d.txt", 0o600), os.Chtimes("tree/d.txt", time.Time{}, time.Unix(5, 0))))
		info := must(os.Stat("tree/e.txt"))
		require.Equal(t, []any{int64(3), fs.FileMode(0o600), int64(5)}, []any{info.Size(), info.Mode(), info.ModTime().Unix()})
		require.NoError(t, errors.Join(os.Chdir("tree"), os.RemoveAll("a")))
		require.Len(t, must(os.ReadDir("/data/tree")), 3)
		_, err := os.Stat("/bin/sh")
		require.ErrorIs(t, err, fs.ErrNotExist, "real files are out of reach")
	}))
}

func TestNodesHaveTheirOwnFiles(t *testing.T) {
	passes(t, 1, func(c *cluster) {
		for _, name := range []string{"a", "b"} {
			c.Client(name, does(func() {
				writeSynced("/tmp/name", name)
				time.Sleep(time.Second)
				require.Equal(t, name, string(must(os.ReadFile("/tmp/name"))))
			}))
		}
	})
}

func TestCrashLosesOrTearsUnsyncedData(t *testing.T) { inBothPlaces(t, testUnsyncedData) }

func testUnsyncedData(t *testing.T, place placer) {
	unsynced := strings.Repeat("unsynced", 100)
	passes(t, 40, place(func(c *cluster) {
		reportOfLength := map[int]func(){
			7:                 sometimesReported(c, "lost"),
			512:               sometimesReported(c, "torn"),
			7 + len(unsynced): sometimesReported(c, "kept"),
		}
		acrossCrash(c, func() {
			writeSynced("log", "synced ")
			must(must(os.OpenFile("log", os.O_APPEND|os.O_WRONLY, 0)).WriteString(unsynced))
		}, func() {
			got := string(must(os.ReadFile("log")))
			require.Equal(t, ("synced " + unsynced)[:max(len(got), 7)], got)
			require.Contains(t, reportOfLength, len(got), "a sector was torn")
			reportOfLength[len(got)]()
		})
	}))
}

func TestRenameNeedsADirectorySync(t *testing.T) { inBothPlaces(t, testRename) }

func testRename(t *testing.T, place placer) {
	replace := func(then func()) func(*cluster) {
		return func(c *cluster) {
			acrossCrash(c, func() {
				writeSynced("state", "old")
				writeSynced("state.tmp", "new")
				must(0, os.Rename("state.tmp", "state"))
				then()
			}, func() {
				if got := string(must(os.ReadFile("state"))); got != "new" {
					clustertest.Fail("replaced", "found %q", got)
				}
			})
		}
	}
	t.Run("without", func(t *testing.T) { fails(t, 20, place(replace(func() {})), `found "old"`) })
	t.Run("with", func(t *testing.T) { passes(t, 20, place(replace(syncDir))) })
}

func TestSlowAndFullDisk(t *testing.T) {
	passes(t, 1, func(c *cluster) {
		c.Disk = sim.LatentDisk{Min: time.Millisecond}
		c.Faults = schedule(at(1e9, sim.SlowDisk{Name: "s", Factor: 100}), at(3e9, sim.FullDisk{Name: "f"}), at(5e9, sim.Heal{}))
		c.Client("solo", does(func() {
			f := must(os.OpenFile("log", os.O_CREATE|os.O_WRONLY|os.O_SYNC, 0o644))
			timeWrite := func() (time.Duration, error) {
				defer time.Sleep(2 * time.Second)
				start := time.Now()
				_, err := f.WriteString("x")
				return time.Since(start), err
			}
			require.Equal(t, time.Millisecond, must(timeWrite()))
			require.Equal(t, 100*time.Millisecond, must(timeWrite()))
			_, err := timeWrite()
			require.ErrorIs(t, err, syscall.ENOSPC)
			require.Equal(t, time.Millisecond, must(timeWrite()))
		}))
	})
}

func TestDiskFaults(t *testing.T) { inBothPlaces(t, testDiskFaults) }

func testDiskFaults(t *testing.T, place placer) {
	const ms = time.Millisecond
	for name, test := range map[string]struct {
		faults []sim.At
		want   string // a pattern for the file's contents
	}{
		"lost disk":   {[]sim.At{at(1000*ms, sim.LoseDisk{})}, `^$`},
		"old disk":    {[]sim.At{at(100*ms, sim.Backup{}), at(1000*ms, sim.OldDisk{})}, `^old$`},
		"lost writes": {[]sim.At{at(100*ms, sim.LoseWrites{P: 1}), at(1000*ms, sim.Crash{})}, `^(old|n?e?w?)$`},
		"bit rot":     {[]sim.At{at(900*ms, sim.Rot{Undetected: true}), at(1000*ms, sim.Crash{})}, `(?s)^(.ew|n.w|ne.)$`},
	} {
		t.Run(name, func(t *testing.T) {
			passes(t, 10, place(func(c *cluster) {
				reportDamage := sometimesReported(c, "damaged")
				acrossCrash(c, func() {
					writeSynced("f", "old")
					time.Sleep(200 * ms)
					writeSynced("f", "new")
				}, func() {
					got, _ := os.ReadFile("f")
					require.Regexp(t, test.want, string(got))
					if string(got) != "new" {
						reportDamage()
					}
				}, test.faults...)
			}))
		})
	}
}

func TestDeviceNumberIdentifiesANodeUntilItsPowerFails(t *testing.T) {
	passes(t, 1, func(c *cluster) {
		c.SharedMemory = true
		var devices [2][]uint64
		for i := range devices {
			c.Node(fmt.Sprint("db", i), does(func() {
				devices[i] = append(devices[i], uint64(must(os.Stat(".")).Sys().(*syscall.Stat_t).Dev))
			}))
		}
		c.Faults = schedule(at(1*time.Second, clustertest.Kill{}), at(2*time.Second, sim.Recover{}),
			at(3*time.Second, sim.Crash{}), at(4*time.Second, sim.Recover{}))
		c.Duration = 5 * time.Second
		c.Finally("devices", func() error {
			require.Equal(t, devices[0][0], devices[0][1], "after a kill")
			require.NotEqual(t, devices[0][1], devices[0][2], "after a power failure")
			require.NotContains(t, devices[0], devices[1][0])
			return nil
		})
	})
}
