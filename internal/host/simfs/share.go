package simfs

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"strings"
	"syscall"
)

// This file lets a file system start with the contents of real directories. Each entry is copied when it is first looked
// up, and a file's content when it is first opened. Nothing is ever written back.

// realFile is the real counterpart of an inode.
type realFile struct {
	path   string
	asked  map[string]bool // of a directory: the names that were copied, or found missing
	copied bool            // all entries, or the content
}

// Share makes the real directory at an absolute path readable at the same path. Entries that exist already hide the real
// ones. Copies are changes like any other, so Share suits only a file system that does not crash.
func (fs *FS) Share(dir string) {
	parent := ""
	for name := range strings.SplitSeq(dir, "/") {
		parent += "/" + name
		_ = fs.Mkdir(nil, parent, 0o755) // it may exist; find reports any other problem
	}
	n, err := fs.find(nil, dir, true)
	if err != nil || !n.isDir() {
		return
	}
	if fs.real == nil {
		fs.real = map[uint64]*realFile{}
	}
	if fs.real[n.ino] == nil {
		fs.real[n.ino] = &realFile{path: dir, asked: map[string]bool{}}
	}
}

// copyEntry copies an entry of a shared directory, unless it was asked for before. A name that the program has removed
// therefore stays removed.
func (fs *FS) copyEntry(dir *inode, name string) {
	from := fs.real[dir.ino]
	if from == nil || from.copied || from.asked[name] {
		return
	}
	from.asked[name] = true
	at := slot{dir.ino, name}
	if fs.tree.occupant(at) != nil {
		return
	}
	source := path.Join(from.path, name)
	info, err := os.Lstat(source)
	if err != nil {
		return
	}
	mode, target, ok := describeReal(source, info)
	if !ok {
		return
	}
	ino := fs.tree.lastIno + 1
	dirTime := dir.modTime
	fs.do(op{kind: opCreate, ino: ino, mode: mode, to: at, data: []byte(target)})
	if info.Mode().IsRegular() {
		fs.do(op{kind: opTruncate, ino: ino, off: info.Size()})
	}
	// The real time of the last change would differ between two checkouts.
	fs.do(op{kind: opTouch, ino: ino, time: sharedTime})
	fs.do(op{kind: opTouch, ino: dir.ino, time: dirTime})
	if !isKernelFolder(source) { // such a folder describes the real machine, so it stays empty
		fs.real[ino] = &realFile{path: source, asked: map[string]bool{}}
	}
}

// sharedTime is the modification time of all shared files: January 1, 2025, which is before any run starts.
const sharedTime = 1_735_689_600e9

// describeReal returns the mode of a real file and the target of a link. It reports false for devices, pipes and sockets.
func describeReal(source string, info fs.FileInfo) (mode uint32, target string, ok bool) {
	permissions := uint32(info.Mode().Perm())
	switch info.Mode().Type() {
	case 0:
		return syscall.S_IFREG | permissions, "", true
	case fs.ModeDir:
		return syscall.S_IFDIR | permissions, "", true
	case fs.ModeSymlink:
		target, err := os.Readlink(source)
		return syscall.S_IFLNK | permissions, target, err == nil
	}
	return 0, "", false
}

// entries returns all entries of a directory.
func (fs *FS) entries(dir *inode) map[string]uint64 {
	if from := fs.real[dir.ino]; from != nil && !from.copied {
		all, _ := os.ReadDir(from.path) // a directory that cannot be read looks empty
		for _, e := range all {
			fs.copyEntry(dir, e.Name())
		}
		from.copied = true
	}
	return dir.entries
}

// copyContent reads a shared file, unless it was read before.
func (fs *FS) copyContent(n *inode) error {
	from := fs.real[n.ino]
	if from == nil || from.copied || n.mode&syscall.S_IFMT != syscall.S_IFREG {
		return nil
	}
	data, err := os.ReadFile(from.path)
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return errno
	} else if err != nil {
		return syscall.EIO
	}
	from.copied = true
	modTime := n.modTime
	fs.do(op{kind: opTruncate, ino: n.ino, off: int64(len(data))}) // the real file may have changed since its lookup
	if len(data) > 0 {
		fs.do(op{kind: opWrite, ino: n.ino, data: data})
	}
	fs.do(op{kind: opTouch, ino: n.ino, time: modTime})
	return nil
}
