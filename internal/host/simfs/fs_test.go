//go:build linux

package simfs

import (
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
)

const missing = "(missing)"

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func expect[T comparable](t *testing.T, got, want T) {
	t.Helper()
	if got != want {
		t.Fatalf("got %v, want %v", got, want)
	}
}

func errOf[T any](_ T, err error) error { return err }

func open(fs *FS, path string) *File { return must(fs.Open(nil, path, syscall.O_RDONLY, 0)) }

// write creates or replaces a file's contents, and leaves the file open.
func write(fs *FS, path, data string) *File {
	f := must(fs.Open(nil, path, syscall.O_RDWR|syscall.O_CREAT|syscall.O_TRUNC, 0o644))
	must(f.Write([]byte(data)))
	return f
}

func read(fs *FS, path string) string {
	f, err := fs.Open(nil, path, syscall.O_RDONLY, 0)
	if err != nil {
		return missing
	}
	defer f.Close()
	buf := make([]byte, f.Stat().Size)
	return string(buf[:must(f.Read(buf))])
}

func list(fs *FS, path string) (names []string) {
	check(open(fs, path).ReadDir(func(e Entry) bool {
		names = append(names, e.Name)
		return true
	}))
	return names
}

func sorted(names []string) []string { return slices.Sorted(slices.Values(names)) }

func TestFullDisk(t *testing.T) {
	fs := New()
	f := write(fs, "/f", "abc")
	check(f.Allocate(0, 5, true))
	fs.SetFull(true)
	for _, err := range []error{
		errOf(f.Write([]byte("def"))), f.Truncate(6), f.Allocate(0, 6, true), errOf(fs.Open(nil, "/g", syscall.O_CREAT, 0)),
		fs.Mkdir(nil, "/g", 0), fs.Link(nil, "/f", nil, "/g"), fs.Symlink("f", nil, "/g"),
	} {
		expect[error](t, err, syscall.ENOSPC)
	}
	must(f.WriteAt([]byte("CDE"), 2))
	check(fs.Rename(nil, "/f", nil, "/g"))
	fs.SetFull(false)
	must(f.WriteAt([]byte("F"), 5))
	expect(t, read(fs, "/g"), "abCDEF")
}

func TestSizeLimit(t *testing.T) {
	f := write(New(), "/f", "")
	expect(t, must(f.WriteAt([]byte("ab"), maxFileSize-1)), 1)
	for _, err := range []error{errOf(f.WriteAt([]byte("a"), maxFileSize)), f.Truncate(maxFileSize + 1), f.Allocate(1<<62, 1<<62, false)} {
		expect[error](t, err, syscall.EFBIG)
	}
}

func TestReadDirResumesAfterRemovals(t *testing.T) {
	fs := New("/d/a", "/d/b", "/d/c")
	dir := open(fs, "/d")
	next := func() (got Entry) {
		check(dir.ReadDir(func(e Entry) bool {
			if got.Name != "" {
				return false
			}
			got = e
			return true
		}))
		return got
	}
	order := list(fs, "/d")
	expect(t, next(), Entry{order[0], open(fs, "/d/"+order[0]).Stat().Ino, syscall.DT_DIR})
	check(fs.Rmdir(dir, order[0]))
	check(fs.Rmdir(dir, order[1]))
	expect(t, next().Name, order[2])
	expect(t, next(), Entry{})
	check(fs.Rmdir(dir, order[2]))
	write(fs, "/d/new", "")
	must(dir.Seek(0, 0))
	expect(t, next(), Entry{"new", open(fs, "/d/new").Stat().Ino, syscall.DT_REG})
}

func TestDirectoryOrderVariesBySeedAndIsStable(t *testing.T) {
	orders := map[string]bool{}
	for seed := range uint64(100) {
		fs := New("/d/a", "/d/b", "/d/c")
		fs.Configure(Ordered, seed)
		order := strings.Join(list(fs, "/d"), "")
		orders[order] = true
		check(fs.Mkdir(nil, "/d/x", 0))
		fs = crash(fs, nil, seed)
		expect(t, strings.ReplaceAll(strings.Join(list(fs, "/d"), ""), "x", ""), order)
	}
	expect(t, len(orders), 3*2*1)
}

// The comparison with the kernel does not cover these paths, which would leave its temporary directory.
func TestRootAndAbsoluteLinks(t *testing.T) {
	fs := New("/a/b")
	write(fs, "/a/f", "data")
	check(fs.Symlink("/a/b", nil, "/a/b/abs"))
	check(fs.Symlink("../f", nil, "/a/b/up"))
	expect(t, read(fs, "/../a/b/abs/abs/up"), "data")
	expect[error](t, fs.Rmdir(nil, "/"), syscall.EBUSY)
	expect[error](t, fs.Mkdir(nil, "/", 0), syscall.EEXIST)
	expect[error](t, fs.Mkdir(nil, "", 0), syscall.ENOENT)
	expect(t, open(fs, "/").Path(), "/")
	expect(t, open(fs, "/a").Stat().Links, 3)
}

func TestPathFollowsRenames(t *testing.T) {
	fs := New("/data")
	f := write(fs, "/data/tmp", "x")
	check(fs.Rename(nil, "/data/tmp", nil, "/data/wal"))
	check(fs.Rename(nil, "/data", nil, "/old"))
	check(fs.Link(nil, "/old/wal", nil, "/other"))
	expect(t, f.Sync().String(), "fsync /other") // the name that was opened is gone
	expect(t, open(fs, "/old/wal").Path(), "/old/wal")
}

func TestModTime(t *testing.T) {
	fs := New("/d")
	fs.SetTime(1)
	f := write(fs, "/d/f", "")
	fs.SetTime(2)
	must(f.Write([]byte("x")))
	expect(t, f.Stat().ModTime, 2)
	expect(t, open(fs, "/d").Stat().ModTime, 1)
	fs.Touch(f.Stat().Ino, 7)
	expect(t, open(crash(fs, f.Sync(), 0), "/d/f").Stat().ModTime, 7)
}

func TestAppendAndSyncTakeConstantSpace(t *testing.T) {
	const appends = 100_000
	fs := New()
	f, record := write(fs, "/wal", ""), slices.Repeat([]byte("x"), 100)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for range appends {
		must(f.Write(record))
		f.Sync()
	}
	runtime.ReadMemStats(&after)
	if each := (after.TotalAlloc - before.TotalAlloc) / appends; each > 2000 {
		t.Errorf("an append and a sync allocate %d bytes, want at most 2000", each)
	}
}

func BenchmarkAppendAndSync(b *testing.B) {
	b.ReportAllocs()
	var f *File
	record := make([]byte, 100)
	for i := 0; b.Loop(); i++ {
		if i%100_000 == 0 {
			f = write(New("/data"), "/data/wal", "")
		}
		must(f.Write(record))
		f.Sync()
	}
}
