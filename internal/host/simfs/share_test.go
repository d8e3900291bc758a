//go:build linux

package simfs

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// shared returns a file system that shares a real directory, and that directory. The test fails if it changes the real files.
func shared(t *testing.T) (*FS, string) {
	root := t.TempDir()
	check(os.MkdirAll(root+"/dir/sub", 0o755))
	check(os.Mkdir(root+"/empty", 0o755))
	for _, name := range []string{"a", "b", "dir/c", "dir/sub/d"} {
		check(os.WriteFile(root+"/"+name, []byte("real "+name), 0o640))
	}
	check(os.Symlink("dir/c", root+"/relative"))
	check(os.Symlink(root+"/dir", root+"/absolute"))
	before := realTree(root)
	t.Cleanup(func() {
		if after := realTree(root); !maps.Equal(before, after) {
			t.Errorf("the real files have changed from %v to %v", before, after)
		}
	})
	fs := New()
	fs.Share(root)
	return fs, root
}

// realTree returns the mode and content of each real file below root.
func realTree(root string) map[string]string {
	tree := map[string]string{}
	check(filepath.Walk(root, func(name string, info os.FileInfo, err error) error {
		tree[name] = info.Mode().String()
		if info.Mode().IsRegular() {
			tree[name] += string(must(os.ReadFile(name)))
		}
		return err
	}))
	return tree
}

func names(fs *FS, dir string) string { return strings.Join(sorted(list(fs, dir)), " ") }

func TestSharedFilesAreReadWhenFirstUsed(t *testing.T) {
	root := t.TempDir()
	fs := New()
	fs.Share(root)
	check(os.WriteFile(root+"/late", []byte("first"), 0o640))
	info := must(fs.Stat(nil, root+"/late", true))
	expect(t, info.Size, 5)
	expect(t, info.Mode&0o700, 0o600)

	check(os.WriteFile(root+"/late", []byte("again"), 0o640))
	expect(t, read(fs, root+"/late"), "again")
	check(os.WriteFile(root+"/late", []byte("third"), 0o640))
	expect(t, read(fs, root+"/late"), "again")
	expect(t, must(fs.Stat(nil, root+"/late", true)).ModTime, info.ModTime)
}

func TestSharedDirectoryListsRealAndNewEntriesOnce(t *testing.T) {
	fs, root := shared(t)
	expect(t, read(fs, root+"/a"), "real a")
	expect(t, read(fs, root+"/new"), missing)
	write(fs, root+"/new", "")
	expect(t, names(fs, root), "a absolute b dir empty new relative")
	expect(t, names(fs, root+"/dir"), "c sub")
}

func TestOnlyTheSharedDirectoryIsVisible(t *testing.T) {
	_, root := shared(t)
	fs := New()
	fs.Share(root + "/dir")
	expect(t, read(fs, root+"/dir/../a"), missing)
	expect(t, names(fs, root), "dir")
	fs.Share(root)
	expect(t, read(fs, root+"/a"), "real a")
	expect(t, read(fs, root+"/dir/c"), "real dir/c")
}

func TestRemovedSharedNamesStayRemoved(t *testing.T) {
	fs, root := shared(t)
	check(fs.Unlink(nil, root+"/a"))
	check(fs.Rmdir(nil, root+"/empty"))
	expect(t, read(fs, root+"/a"), missing)
	expect(t, names(fs, root), "absolute b dir relative")
	check(fs.Unlink(nil, root+"/b"))
	expect(t, read(fs, root+"/b"), missing)
}

func TestRemovingASharedDirectoryCountsEntriesThatWereNotRead(t *testing.T) {
	fs, root := shared(t)
	expect[error](t, fs.Rmdir(nil, root+"/dir/sub"), syscall.ENOTEMPTY)
	expect[error](t, fs.Rename(nil, root+"/empty", nil, root+"/dir"), syscall.ENOTEMPTY)
	check(fs.Unlink(nil, root+"/dir/sub/d"))
	check(fs.Rmdir(nil, root+"/dir/sub"))
	check(fs.Mkdir(nil, root+"/dir/sub", 0o755))
	expect(t, names(fs, root+"/dir/sub"), "")
}

func TestRenamedSharedFilesKeepTheirContent(t *testing.T) {
	fs, root := shared(t)
	check(fs.Rename(nil, root+"/a", nil, root+"/b"))
	check(fs.Rename(nil, root+"/dir", nil, "/moved"))
	expect(t, read(fs, root+"/a"), missing)
	expect(t, read(fs, root+"/b"), "real a")
	expect(t, read(fs, root+"/dir/c"), missing)
	expect(t, read(fs, "/moved/sub/d"), "real dir/sub/d")
}

func TestSharedSymbolicLinksResolveInTheSimulation(t *testing.T) {
	fs, root := shared(t)
	expect(t, must(fs.Readlink(nil, root+"/relative")), "dir/c")
	expect(t, read(fs, root+"/absolute/sub/d"), "real dir/sub/d")
	write(fs, root+"/relative", "changed")
	expect(t, read(fs, root+"/dir/c"), "changed")

	fs = New()
	outside := t.TempDir()
	check(os.Symlink(root+"/a", outside+"/link"))
	fs.Share(outside)
	expect(t, read(fs, outside+"/link"), missing)
}

func TestChangesToSharedFilesStayInTheSimulation(t *testing.T) {
	fs, root := shared(t)
	write(fs, root+"/a", "new")
	must(must(fs.Open(nil, root+"/b", syscall.O_WRONLY|syscall.O_APPEND, 0)).Write([]byte(", more")))
	check(fs.Chmod(nil, root+"/dir/c", 0o400))
	check(fs.Link(nil, root+"/dir/c", nil, root+"/hard"))
	expect(t, read(fs, root+"/a"), "new")
	expect(t, read(fs, root+"/b"), "real b, more")
	expect(t, read(fs, root+"/hard"), "real dir/c")
	expect[error](t, errOf(fs.Open(nil, root+"/dir/sub/d", syscall.O_CREAT|syscall.O_EXCL, 0o644)), syscall.EEXIST)
}

func TestSharedFileThatShrankBeforeItWasOpenedHasNoPadding(t *testing.T) {
	root := t.TempDir()
	check(os.WriteFile(root+"/f", []byte("long text"), 0o644))
	fs := New()
	fs.Share(root)
	must(fs.Stat(nil, root+"/f", true))
	check(os.WriteFile(root+"/f", []byte("short"), 0o644))
	expect(t, read(fs, root+"/f"), "short")
}

func TestEntryThatHidesARealOneStaysRemoved(t *testing.T) {
	_, root := shared(t)
	fs := New(root)
	write(fs, root+"/a", "own")
	fs.Share(root)
	expect(t, read(fs, root+"/a"), "own")
	check(fs.Unlink(nil, root+"/a"))
	expect(t, read(fs, root+"/a"), missing)
}
