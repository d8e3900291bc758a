//go:build linux

package simfs

import (
	"maps"
	"math"
	"math/bits"
	"slices"
	"strings"
	"syscall"
	"testing"

	"lightcone/sim"
)

const crashes = 400

func crash(fs *FS, durable *Image, seed uint64) *FS {
	r := sim.NewRand(seed)
	return fs.Crash(durable, &r)
}

// outcomes crashes fs with many seeds, and counts the contents that the paths have afterward, joined by "|".
func outcomes(fs *FS, durable *Image, paths ...string) map[string]int {
	counts := map[string]int{}
	for seed := range uint64(crashes) {
		after := crash(fs, durable, seed)
		var contents []string
		for _, path := range paths {
			contents = append(contents, read(after, path))
		}
		counts[strings.Join(contents, "|")]++
	}
	return counts
}

// expectOutcomes checks that exactly the wanted outcomes occurred.
func expectOutcomes(t *testing.T, counts map[string]int, want ...string) {
	t.Helper()
	slices.Sort(want)
	if got := slices.Sorted(maps.Keys(counts)); !slices.Equal(got, want) {
		t.Errorf("got outcomes %q, want %q", got, want)
	}
}

// expectShare checks a count against its probability, to within four standard deviations.
func expectShare(t *testing.T, count int, p float64) {
	t.Helper()
	if math.Abs(float64(count)-crashes*p) > 4*math.Sqrt(crashes*p*(1-p)) {
		t.Errorf("an outcome occurred in %d of %d crashes, want about %.0f", count, crashes, crashes*p)
	}
}

func TestUnsyncedAppends(t *testing.T) {
	fs := New()
	f := write(fs, "/f", "synced ")
	durable := f.Sync()
	must(f.Write([]byte("ab")))
	f.Sync() // still in flight
	must(f.Write([]byte("cd")))
	counts := outcomes(fs, durable, "/f")
	expectOutcomes(t, counts, "synced ", "synced ab", "synced abcd")
	expectShare(t, counts["synced abcd"], pDataKept+pDataReordered/2)
}

func TestOverwritesOfOneSectorStayInOrder(t *testing.T) {
	fs := New()
	f := write(fs, "/f", "..")
	durable := f.Sync()
	must(f.WriteAt([]byte("a"), 0))
	must(f.WriteAt([]byte("b"), 1))
	expectOutcomes(t, outcomes(fs, durable, "/f"), "..", "a.", "ab")
}

func TestReplaceInPlace(t *testing.T) {
	fs := New()
	durable := write(fs, "/f", "old").Sync()
	write(fs, "/f", "new")
	expectOutcomes(t, outcomes(fs, durable, "/f"), "old", "", "new")
}

func TestReplaceByRename(t *testing.T) {
	for _, c := range []struct {
		name              string
		syncFile, syncDir bool
		want              []string
	}{
		{"both syncs", true, true, []string{"new"}},
		{"no directory sync", true, false, []string{"old", "new"}},
		{"no file sync", false, true, []string{"", "new"}},
		{"no sync", false, false, []string{"old", "", "new"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			fs := New("/d")
			durable := write(fs, "/d/f", "old").Sync()
			tmp := write(fs, "/d/tmp", "new")
			if c.syncFile {
				expectOutcomes(t, outcomes(fs, durable, "/d/f"), "old")
				durable = tmp.Sync()
			}
			check(fs.Rename(nil, "/d/tmp", nil, "/d/f"))
			if c.syncDir {
				durable = open(fs, "/d").Sync()
			}
			expectOutcomes(t, outcomes(fs, durable, "/d/f"), c.want...)
		})
	}
}

func TestFileSyncCoversCreationButNotRename(t *testing.T) {
	fs := New("/other")
	check(fs.Mkdir(nil, "/a", 0o755))
	check(fs.Mkdir(nil, "/a/b", 0o755))
	f := write(fs, "/a/b/f", "x")
	check(fs.Rename(nil, "/a/b/f", nil, "/other/g"))
	counts := outcomes(fs, f.Sync(), "/a/b/f", "/other/g")
	expectOutcomes(t, counts, "x|"+missing, missing+"|x")
	expectShare(t, counts["x|"+missing], 0.40)
}

func TestDirectoryOperationsSurviveAsPrefix(t *testing.T) {
	fs := New("/a", "/b")
	write(fs, "/a/f", "")
	write(fs, "/b/g", "")
	expectOutcomes(t, outcomes(fs, nil, "/a/f", "/b/g"), missing+"|"+missing, "|"+missing, "|")
	expectOutcomes(t, outcomes(fs, open(fs, "/b").Sync(), "/a/f", "/b/g"), missing+"|", "|")
}

func TestLogRotation(t *testing.T) {
	fs := New()
	write(fs, "/log", "1").Sync()
	check(fs.Rename(nil, "/log", nil, "/log.old"))
	expectOutcomes(t, outcomes(fs, write(fs, "/log", "2").Sync(), "/log.old", "/log"), "1|2")
}

func TestMoveByLinkAndUnlinkKeepsTheFile(t *testing.T) {
	fs := New("/a", "/b")
	write(fs, "/a/f", "x").Sync()
	check(fs.Link(nil, "/a/f", nil, "/b/f"))
	check(fs.Unlink(nil, "/a/f"))
	expectOutcomes(t, outcomes(fs, open(fs, "/a").Sync(), "/a/f", "/b/f"), missing+"|x")
}

func TestSecondCrashKeepsWhatTheFirstLeft(t *testing.T) {
	fs := New()
	f := write(fs, "/f", "a")
	durable := f.Sync()
	must(f.Write([]byte("bcd")))
	write(fs, "/g", "efg")
	for seed := range uint64(100) {
		for _, image := range []*Image{nil, durable} {
			first := crash(fs, image, seed)
			other := write(first, "/other", "x")
			for _, second := range []*FS{crash(first, image, seed+1), crash(first, other.Sync(), seed+1)} {
				expect(t, read(second, "/f"), read(first, "/f"))
				expect(t, read(second, "/g"), read(first, "/g"))
			}
		}
	}
}

func TestOutcomeIsIndependentOfOtherFiles(t *testing.T) {
	fs := New()
	f, g := write(fs, "/f", ""), write(fs, "/g", "")
	durable := fs.SyncAll()
	must(g.Write([]byte("0123456789")))
	before := outcomes(fs, durable, "/g")
	must(f.Write([]byte("more")))
	write(fs, "/h", "more")
	expect(t, maps.Equal(outcomes(fs, durable, "/g"), before), true)
}

func TestBackupIsUsedAsItIs(t *testing.T) {
	fs := New()
	backup := write(fs, "/f", "old").Sync()
	fs = crash(fs, write(fs, "/f", "new").Sync(), 0)
	write(fs, "/f", "unsynced")
	expectOutcomes(t, outcomes(fs, backup, "/f"), "old")
}

func TestCorruptFlipsOneBit(t *testing.T) {
	fs := New()
	write(fs, "/empty", "")
	write(fs, "/removed", "x")
	check(fs.Unlink(nil, "/removed"))
	write(fs, "/f", "\x00\x00\x00")
	fs = crash(fs, fs.SyncAll(), 0) // the file's page is now shared with the base
	image := fs.SyncAll()
	for seed := range uint64(50) {
		r := sim.NewRand(seed)
		flipped := 0
		for _, b := range []byte(read(crash(fs, image.Corrupt(&r).(*Image), seed), "/f")) {
			flipped += bits.OnesCount8(b)
		}
		expect(t, flipped, 1)
	}
	expectOutcomes(t, outcomes(fs, image, "/f"), "\x00\x00\x00")
}

// TestRandomCrashes mixes directory operations, appends and syncs. After a crash the tree must be well formed, each file
// must hold a prefix of its appends that includes the synced ones, and a synced file that was never removed must exist.
func TestRandomCrashes(t *testing.T) {
	for seed := range uint64(150) {
		r := sim.NewRand(seed)
		fs := newWith(Model(seed%2), "/a/a", "/b") // the models that keep appends in order
		path := func() string {
			return pick(&r, "", "", "/a", "/b", "/a/a", "/a/b", "/b/a") + pick(&r, "/a", "/b", "/c")
		}
		var durable *Image
		written, synced := map[uint64]string{}, map[uint64]string{}
		for step := range 150 {
			switch p := path(); r.IntN(10) {
			case 0, 1:
				fs.Mkdir(nil, p, 0o755)
			case 2, 3, 4:
				fs.Rename(nil, p, nil, path())
			case 5:
				fs.Link(nil, p, nil, path())
			case 6:
				fs.Unlink(nil, p)
				fs.Rmdir(nil, p)
			case 7:
				if f, err := fs.Open(nil, p, syscall.O_CREAT|syscall.O_WRONLY|syscall.O_APPEND, 0o644); err == nil {
					record := []byte{byte(step), 1, 2}
					must(f.Write(record))
					written[f.Stat().Ino] += string(record)
				}
			default:
				if f, err := fs.Open(nil, p, syscall.O_RDONLY, 0); err == nil {
					durable = f.Sync()
					synced[f.Stat().Ino] = written[f.Stat().Ino]
				}
			}
			if step%10 != 9 {
				continue
			}
			after := crash(fs, durable, r.Uint64())
			paths := checkTree(t, after)
			for ino, all := range paths {
				if after.tree.inodes[ino].isDir() {
					continue
				}
				if got := read(after, all[0]); !strings.HasPrefix(got, synced[ino]) || !strings.HasPrefix(written[ino], got) {
					t.Fatalf("seed %d: %s holds %q; %q was written and %q synced", seed, all[0], got, written[ino], synced[ino])
				}
			}
			for ino := range synced {
				if fs.tree.exists(ino) && paths[ino] == nil {
					t.Fatalf("seed %d: synced inode %d is gone", seed, ino)
				}
			}
		}
	}
}

// checkTree checks that every inode is reachable and has the right link count. It returns the paths of each inode.
func checkTree(t *testing.T, fs *FS) map[uint64][]string {
	paths, links := map[uint64][]string{rootIno: {"/"}}, map[uint64]int{rootIno: 2}
	var visit func(dir *inode, path string)
	visit = func(dir *inode, path string) {
		for name, ino := range dir.entries {
			paths[ino] = append(paths[ino], path+"/"+name)
			links[ino]++
			if n := fs.tree.inodes[ino]; n.isDir() {
				expect(t, len(paths[ino]), 1)
				expect(t, n.at.dir, dir.ino)
				links[ino]++
				links[dir.ino]++
				visit(n, path+"/"+name)
			}
		}
	}
	visit(fs.tree.inodes[rootIno], "")
	for _, n := range fs.tree.inodes {
		if n != nil {
			expect(t, n.links, links[n.ino])
		}
	}
	return paths
}
