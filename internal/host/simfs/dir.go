package simfs

import (
	"cmp"
	"hash/fnv"
	"maps"
	"slices"
	"syscall"

	"lightcone/sim"
)

// Linux checks for errors in a fixed order, which the methods in this file follow (fs/namei.c).

// Mkdir is mkdirat(2).
func (fs *FS) Mkdir(dir *File, path string, perm uint32) error {
	s, err := fs.vacancy(dir, path, true)
	if err != nil {
		return err
	}
	return fs.create(s, syscall.S_IFDIR|perm&0o1777, "")
}

// Symlink is symlinkat(2).
func (fs *FS) Symlink(target string, dir *File, path string) error {
	if err := checkPath(target); err != nil {
		return err
	}
	s, err := fs.vacancy(dir, path, false)
	if err != nil {
		return err
	}
	return fs.create(s, syscall.S_IFLNK|0o777, target)
}

// Link is linkat(2) without flags: it does not follow a symbolic link at oldPath.
func (fs *FS) Link(oldDir *File, oldPath string, newDir *File, newPath string) error {
	n, err := fs.find(oldDir, oldPath, false)
	if err != nil {
		return err
	}
	s, err := fs.vacancy(newDir, newPath, false)
	switch {
	case err != nil:
		return err
	case !fs.mayChange(fs.tree.inodes[s.dir]):
		return syscall.EACCES
	case n.isDir():
		return syscall.EPERM
	case fs.refusesEntries():
		return syscall.ENOSPC
	}
	fs.do(op{kind: opLink, ino: n.ino, to: s})
	fs.notifyInode(n, AttributesChanged)
	fs.notifyEntry(n, s, Created)
	return nil
}

// Unlink is unlinkat(2) without flags.
func (fs *FS) Unlink(dir *File, path string) error {
	p, err := fs.locate(dir, path)
	if err != nil {
		return err
	}
	n, err := fs.existing(p)
	switch {
	case err != nil:
		return err
	case !p.special() && !p.slash && !fs.mayChange(p.dir):
		return syscall.EACCES
	case n.isDir():
		return syscall.EISDIR
	case p.slash:
		return syscall.ENOTDIR
	}
	fs.do(op{kind: opRemove, ino: n.ino, from: p.slot()})
	fs.notifyInode(n, AttributesChanged)
	fs.release(n)
	fs.notifyEntry(n, p.slot(), Deleted)
	return nil
}

// Rmdir is unlinkat(2) with AT_REMOVEDIR.
func (fs *FS) Rmdir(dir *File, path string) error {
	p, err := fs.locate(dir, path)
	if err != nil {
		return err
	}
	n, err := fs.existing(p)
	switch {
	case err != nil:
		return err
	case p.name == "":
		return syscall.EBUSY
	case p.name == ".":
		return syscall.EINVAL
	case p.name != ".." && !fs.mayChange(p.dir):
		return syscall.EACCES
	case !n.isDir():
		return syscall.ENOTDIR
	case p.name == ".." || len(fs.entries(n)) > 0:
		return syscall.ENOTEMPTY
	}
	fs.do(op{kind: opRemove, ino: n.ino, from: p.slot()})
	fs.release(n)
	fs.notifyEntry(n, p.slot(), Deleted)
	return nil
}

// Rename is renameat(2).
func (fs *FS) Rename(oldDir *File, oldPath string, newDir *File, newPath string) error {
	from, err := fs.locate(oldDir, oldPath)
	if err != nil {
		return err
	}
	to, err := fs.locate(newDir, newPath)
	if err != nil {
		return err
	}
	if from.special() || to.special() {
		return syscall.EBUSY
	}
	n, err := fs.existing(from)
	if err != nil {
		return err
	}
	replaced, err := fs.lookup(to)
	switch {
	case err != nil:
		return err
	case fs.tree.contains(n, to.dir):
		return syscall.EINVAL
	case replaced != nil && fs.tree.contains(replaced, from.dir):
		return syscall.ENOTEMPTY
	case !n.isDir() && (from.slash || to.slash):
		return syscall.ENOTDIR
	case replaced == n:
		return nil
	case !fs.mayChange(from.dir), !fs.mayChange(to.dir):
		return syscall.EACCES
	case n.isDir() && from.dir != to.dir && !fs.Permits(n.mode, mayWrite): // its entry ".." changes
		return syscall.EACCES
	case replaced == nil:
	case n.isDir() && !replaced.isDir():
		return syscall.ENOTDIR
	case !n.isDir() && replaced.isDir():
		return syscall.EISDIR
	case len(fs.entries(replaced)) > 0:
		return syscall.ENOTEMPTY
	}
	fs.do(op{kind: opRename, ino: n.ino, from: from.slot(), to: to.slot()})
	fs.notifyEntry(n, from.slot(), MovedFrom)
	fs.notifyEntry(n, to.slot(), MovedTo)
	if replaced != nil {
		fs.notifyInode(replaced, AttributesChanged)
	}
	fs.notifyInode(n, MovedSelf)
	if replaced != nil {
		fs.release(replaced)
	}
	return nil
}

// Entry is a directory entry.
type Entry struct {
	Name string
	Ino  uint64
	Type uint8 // syscall.DT_*
}

// ReadDir passes the directory's next entries to fits in the order of [FS.listing], without "." and "..". It stops when fits returns
// false, and does not consume that entry. Entries that were removed since the first call are skipped. New names appear
// only after Seek(0, 0) rewinds the directory, as POSIX allows.
func (f *File) ReadDir(fits func(Entry) bool) error {
	switch {
	case f.closed:
		return syscall.EBADF
	case !f.node.isDir():
		return syscall.ENOTDIR
	case f.node.links == 0:
		return syscall.ENOENT
	}
	if f.pos == 0 || f.listing == nil {
		f.listing = f.fs.listing(f.node)
	}
	for ; f.pos < int64(len(f.listing)); f.pos++ {
		name := f.listing[f.pos]
		n := f.fs.tree.occupant(slot{f.node.ino, name})
		if n != nil && !fits(Entry{name, n.ino, uint8(n.mode >> 12)}) { // DT_* is S_IF* shifted
			break
		}
	}
	return nil
}

// listing returns a directory's names in the order of a seeded hash, as ext4 does. Two names therefore keep their
// order when others come and go.
func (fs *FS) listing(dir *inode) []string {
	hashes := make(map[string]uint64, len(dir.entries))
	for name := range fs.entries(dir) {
		h := fnv.New64a()
		h.Write([]byte(name))
		r := sim.NewRand(fs.hashSeed, dir.ino, h.Sum64())
		hashes[name] = r.Uint64()
	}
	return slices.SortedFunc(maps.Keys(hashes), func(a, b string) int {
		return cmp.Or(cmp.Compare(hashes[a], hashes[b]), cmp.Compare(a, b))
	})
}
