//go:build linux

package simfs

import (
	"fmt"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

func newWith(m Model, dirs ...string) *FS {
	fs := New(dirs...)
	fs.Configure(m, 0)
	return fs
}

func pages(letters string) string {
	var b strings.Builder
	for _, letter := range letters {
		b.WriteString(strings.Repeat(string(letter), pageSize))
	}
	return b.String()
}

func TestEachOutcomeNeedsItsModel(t *testing.T) {
	for _, c := range []struct {
		name    string
		from    Model            // the strongest model that allows the outcome
		run     func(*FS) *Image // starts with durable files /a/f and /b/g, which hold "old"
		outcome string           // of /a/f and /b/g
	}{
		{"pages of one write out of order", Ext4, func(fs *FS) *Image {
			f := write(fs, "/a/f", pages("ab"))
			durable := f.Sync()
			must(f.WriteAt([]byte(pages("AB")), 0))
			return durable
		}, pages("aB") + "|old"},
		{"overwrite before an earlier append", Ext4, func(fs *FS) *Image {
			f := must(fs.Open(nil, "/a/f", syscall.O_RDWR, 0))
			must(f.WriteAt([]byte("tail"), pageSize))
			must(f.WriteAt([]byte("new"), 0))
			return nil
		}, "new|old"},
		{"rename lost despite a later sync", Ordered, func(fs *FS) *Image {
			check(fs.Rename(nil, "/a/f", nil, "/a/moved"))
			return write(fs, "/b/g", "new").Sync()
		}, "old|new"},
		{"replacement is empty", Ordered, func(fs *FS) *Image {
			write(fs, "/a/tmp", "new")
			check(fs.Rename(nil, "/a/tmp", nil, "/a/f"))
			return nil
		}, "|old"},
		{"rewritten file is empty despite a later sync", Ordered, func(fs *FS) *Image {
			write(fs, "/a/f", "new").Close()
			return write(fs, "/b/g", "new").Sync()
		}, "|new"},
		{"append before an earlier removal", Ordered, func(fs *FS) *Image {
			check(fs.Unlink(nil, "/a/f"))
			must(must(fs.Open(nil, "/b/g", syscall.O_WRONLY|syscall.O_APPEND, 0)).Write([]byte("er")))
			return nil
		}, "old|older"},
		{"size before data", Writeback, func(fs *FS) *Image {
			must(must(fs.Open(nil, "/a/f", syscall.O_WRONLY|syscall.O_APPEND, 0)).Write([]byte("er")))
			return nil
		}, "old\x00\x00|old"},
		{"removals out of order", POSIX, func(fs *FS) *Image {
			check(fs.Unlink(nil, "/a/f"))
			check(fs.Unlink(nil, "/b/g"))
			return nil
		}, "old|" + missing},
		{"synced file has no name", POSIX, func(fs *FS) *Image {
			check(fs.Unlink(nil, "/a/f"))
			fs.SyncAll()
			return write(fs, "/a/f", "new").Sync()
		}, missing + "|old"},
		{"synced directory has no name", POSIX, func(fs *FS) *Image {
			check(fs.Rename(nil, "/a", nil, "/c"))
			fs.SyncAll()
			check(fs.Mkdir(nil, "/a", 0o755))
			write(fs, "/a/f", "new").Sync()
			return open(fs, "/a").Sync()
		}, missing + "|old"},
	} {
		for m := Ext4; m <= POSIX; m++ {
			fs := newWith(m, "/a", "/b")
			write(fs, "/a/f", "old")
			write(fs, "/b/g", "old")
			fs = crash(fs, fs.SyncAll(), 0)
			if seen := outcomes(fs, c.run(fs), "/a/f", "/b/g")[c.outcome] > 0; seen != (m >= c.from) {
				t.Errorf("%s: seen is %v under model %d, want it from model %d on", c.name, seen, m, c.from)
			}
		}
	}
}

// TestEachSectorHoldsOneOfItsVersions makes random writes, and compares each sector after a crash with the contents
// that it has had since the last sync.
func TestEachSectorHoldsOneOfItsVersions(t *testing.T) {
	const size = 3 * pageSize
	for seed := range uint64(long.Size(100, 2000)) {
		r := sim.NewRand(seed)
		fs := newWith(Model(seed % 4))
		f := write(fs, "/f", strings.Repeat("_", size))
		durable := fs.SyncAll()
		versions := []string{read(fs, "/f")}
		for i := range 6 {
			off := r.IntN(size)
			must(f.WriteAt([]byte(strings.Repeat(fmt.Sprint(i), 1+r.IntN(min(size-off, 5000)))), int64(off)))
			versions = append(versions, read(fs, "/f"))
		}
		got := read(crash(fs, durable, seed), "/f")
		for at := 0; at < size; at += sectorSize {
			found := false
			for _, v := range versions {
				found = found || v[at:][:sectorSize] == got[at:][:sectorSize]
			}
			if !found {
				t.Fatalf("seed %d: the sector at %d holds a mix of versions", seed, at)
			}
		}
	}
}

// describe returns the paths and contents of all files.
func describe(t *testing.T, fs *FS) string {
	contents := map[string]string{}
	for ino, paths := range checkTree(t, fs) {
		for _, path := range paths {
			contents[path] = "directory"
			if !fs.tree.inodes[ino].isDir() {
				contents[path] = read(fs, path)
			}
		}
	}
	return fmt.Sprint(contents)
}

// TestCheckpointsChangeNoOutcome gives two file systems the same random calls, and checkpoints only one of them.
// Syncs stay in flight for a while, and the first image serves as a backup.
func TestCheckpointsChangeNoOutcome(t *testing.T) {
	for seed := range uint64(long.Size(12, 400)) {
		var results [2][]string
		for side := range results {
			r := sim.NewRand(seed)
			fs := newWith(Model(seed%4), "/a/a", "/b")
			images := []*Image{fs.SyncAll()}
			durable := 0
			for step := range 200 {
				if image := randomCall(fs, &r, step); image != nil {
					images = append(images, image)
				}
				if step%10 != 9 {
					continue
				}
				durable += r.IntN(len(images) - durable)
				if side == 1 {
					fs.Settle(images[durable])
					fs.checkpoint()
				}
				results[side] = append(results[side], describe(t, crash(fs, images[durable], r.Uint64())))
			}
			backup := images[len(images)/2]
			results[side] = append(results[side], describe(t, crash(New(), backup, 0)))
			expect(t, describe(t, crash(fs, fs.SyncAll(), 0)), describe(t, crash(New(), fs.SyncAll(), 0)))
		}
		for i, want := range results[0] {
			if results[1][i] != want {
				t.Fatalf("seed %d: crash %d differs after checkpoints", seed, i)
			}
		}
	}
}

// randomCall makes a call that may fail, and returns its image if it is a sync.
func randomCall(fs *FS, r *sim.Rand, step int) *Image {
	path := func() string {
		return pick(r, "", "", "/a", "/b", "/a/a", "/a/b", "/b/a") + pick(r, "/a", "/b", "/c")
	}
	p := path()
	flags := syscall.O_RDONLY
	call := r.IntN(14)
	switch call {
	case 0:
		fs.Mkdir(nil, p, 0o755)
	case 1, 2:
		fs.Rename(nil, p, nil, path())
	case 3:
		fs.Link(nil, p, nil, path())
	case 4:
		fs.Unlink(nil, p)
		fs.Rmdir(nil, p)
	case 5, 6, 7, 8, 9:
		flags = syscall.O_CREAT | syscall.O_RDWR
	}
	f, err := fs.Open(nil, p, flags, 0o644)
	if err != nil {
		return nil
	}
	defer f.Close()
	switch call {
	case 5, 6, 7, 8:
		must(f.WriteAt([]byte(strings.Repeat(fmt.Sprint(step%10), 1+r.IntN(1500))), int64(r.IntN(5000))))
	case 9:
		check(f.Truncate(int64(r.IntN(2) * r.IntN(5000))))
	case 10:
		return f.SyncRange(pageSize, 1)
	case 11, 12:
		return f.Sync()
	case 13:
		f.FailWriteback(syscall.EIO)
	}
	return nil
}

func TestMemoryFollowsTheLiveData(t *testing.T) {
	long.Only(t, "writes 80 MB")
	data := pages("abcd")
	for name, step := range map[string]func(*FS) *Image{
		"synced replacements": func(fs *FS) *Image {
			f := write(fs, "/tmp", data)
			f.Sync()
			f.Close()
			check(fs.Rename(nil, "/tmp", nil, "/state"))
			dir := open(fs, "/")
			defer dir.Close()
			return dir.Sync()
		},
		"temporary files that are never synced": func(fs *FS) *Image {
			write(fs, "/tmp", data).Close()
			check(fs.Unlink(nil, "/tmp"))
			return fs.WriteBack()
		},
	} {
		t.Run(name, func(t *testing.T) {
			const steps = 2500
			fs := New()
			var before, after runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&before)
			for range steps {
				fs.Settle(step(fs))
			}
			runtime.GC()
			runtime.ReadMemStats(&after)
			written := int64(steps * len(data))
			if held := int64(after.HeapAlloc) - int64(before.HeapAlloc); held > written/4 {
				t.Errorf("the file system holds %d bytes after %d were written", held, written)
			}
			if n := len(fs.tree.inodes); n > steps/4 {
				t.Errorf("the file system holds %d inodes after %d were created", n, steps)
			}
		})
	}
}

func TestSyncRangeLeavesOtherPagesUnsynced(t *testing.T) {
	fs := New()
	f := write(fs, "/f", pages("ab"))
	f.Sync()
	must(f.WriteAt([]byte("A"), 0))
	must(f.WriteAt([]byte("B"), pageSize))
	second := "B" + pages("b")[1:]
	expectOutcomes(t, outcomes(fs, f.SyncRange(pageSize+1, 1), "/f"), pages("a")+second, "A"+pages("a")[1:]+second)
}

func TestFailedSyncLosesPagesUnlessTheyAreWrittenAgain(t *testing.T) {
	fs := New()
	f := write(fs, "/f", pages("ab"))
	other := open(fs, "/f")
	f.Sync()
	must(f.WriteAt([]byte(pages("ABC")), 0))
	f.FailWriteback(syscall.EIO)
	for _, file := range []*File{f, other} {
		expect[error](t, file.SyncError(), syscall.EIO)
		expect(t, file.SyncError(), nil)
	}
	expect(t, open(fs, "/f").SyncError(), nil)
	expect(t, read(fs, "/f"), pages("ABC"))
	expectOutcomes(t, outcomes(fs, f.Sync(), "/f"), pages("ab\x00"))

	must(f.WriteAt([]byte("B"), pageSize+7))
	expectOutcomes(t, outcomes(fs, f.Sync(), "/f"), pages("aB\x00"))
}

func TestWriteIsShortBeforeTheDiskIsFull(t *testing.T) {
	for m, want := range map[Model]int{Ordered: 2*pageSize - len("abc"), POSIX: pageSize + 10} {
		fs := newWith(m)
		f := write(fs, "/f", "abc")
		fs.SetFull(true)
		fs.SetSpare(pageSize + 10)
		expect(t, must(f.Write([]byte(pages("xyz")))), want)
		expect[error](t, errOf(f.Write([]byte("x"))), syscall.ENOSPC)
		expect[error](t, fs.Mkdir(nil, "/d", 0), syscall.ENOSPC)
	}
}
