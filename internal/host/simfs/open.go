package simfs

import (
	"math"
	"syscall"
)

// oTmpfile is the bit that distinguishes O_TMPFILE from O_DIRECTORY.
const oTmpfile = 0x400000

// File is an open file description: a regular file or a directory, with an offset.
// After Close, its methods that return an error fail with EBADF.
type File struct {
	fs      *FS
	node    *inode
	usage   *usage
	at      slot // the name that was opened
	flags   int
	pos     int64    // in a directory, an index into listing
	listing []string // a directory's names when ReadDir started
	lock    int      // LOCK_SH, LOCK_EX or 0
	closed  bool

	syncErrors int // how many of the inode's sync errors are older than this File, or were reported by it
}

// usage is the state of an inode that does not survive a crash.
type usage struct {
	opens     int
	locks     int  // the number of Files that hold a lock of flock
	exclusive bool // those locks are LOCK_EX
	records   []heldLock
	mapping   *Mapping // may be nil
	reserved  int64    // Allocate reserved space up to this offset
}

// Open is openat(2). It supports the access modes, O_CREAT, O_EXCL, O_TRUNC, O_APPEND, O_DIRECTORY, O_NOFOLLOW, O_SYNC
// and O_DSYNC. It refuses O_TMPFILE with EOPNOTSUPP, and ignores other flags.
func (fs *FS) Open(dir *File, path string, flags int, perm uint32) (*File, error) {
	has := func(flag int) bool { return flags&flag != 0 }
	if has(syscall.O_CREAT) && has(oDirectory) {
		return nil, syscall.EINVAL
	}
	p, err := fs.locate(dir, path)
	if err != nil {
		return nil, err
	}
	var n *inode
	var created bool
	if has(syscall.O_CREAT) {
		n, created, err = fs.resolveOrCreate(&p, flags, perm)
	} else {
		n, err = fs.resolve(&p, !has(oNoFollow))
	}
	switch {
	case err != nil:
		return nil, err
	case has(oDirectory) && !n.isDir():
		return nil, syscall.ENOTDIR
	case has(oTmpfile):
		return nil, syscall.EOPNOTSUPP
	case n.isSymlink():
		return nil, syscall.ELOOP
	case n.mode&syscall.S_IFMT == syscall.S_IFSOCK:
		return nil, syscall.ENXIO
	case n.isDir() && has(oAccessMode|syscall.O_CREAT|syscall.O_TRUNC):
		return nil, syscall.EISDIR
	case !created && !fs.Permits(n.mode, permissionsToOpen(flags)):
		return nil, syscall.EACCES
	}
	if err := fs.copyContent(n); err != nil {
		return nil, err
	}
	f := fs.open(n, p.slot(), flags)
	f.notify(Opened)
	if has(syscall.O_TRUNC) && n.mode&syscall.S_IFMT == syscall.S_IFREG {
		f.resize(0)
		if !created {
			f.notify(Modified)
		}
	}
	return f, nil
}

func (fs *FS) open(n *inode, at slot, flags int) *File {
	if fs.usage[n.ino] == nil {
		fs.usage[n.ino] = &usage{}
	}
	f := &File{fs: fs, node: n, usage: fs.usage[n.ino], at: at, flags: flags}
	f.usage.opens++
	f.syncErrors = n.syncErrors
	return f
}

// resolveOrCreate is resolve for O_CREAT.
func (fs *FS) resolveOrCreate(p *place, flags int, perm uint32) (n *inode, created bool, err error) {
	for {
		if p.slash && !p.special() {
			return nil, false, syscall.EISDIR
		}
		n, err := fs.lookup(*p)
		switch {
		case err != nil:
			return nil, false, err
		case n == nil:
			err := fs.create(p.slot(), syscall.S_IFREG|perm&0o7777, "")
			return fs.tree.occupant(p.slot()), true, err
		case flags&syscall.O_EXCL != 0:
			return nil, false, syscall.EEXIST
		case !n.isSymlink() || flags&oNoFollow != 0:
			return n, false, nil
		}
		if err := fs.follow(p, n); err != nil {
			return nil, false, err
		}
	}
}

// Close closes the file and releases its locks. Closing it again does nothing.
func (f *File) Close() {
	if f.closed {
		return
	}
	if f.writable() {
		f.notify(ClosedAfterWrite)
	} else {
		f.notify(ClosedWithoutWrite)
	}
	f.unlock()
	f.flushOnClose()
	f.unlockRecords(f, 0, math.MaxInt64)
	f.closed = true
	f.usage.opens--
	f.fs.release(f.node)
}

// release frees the contents of n if it is neither linked nor open.
func (fs *FS) release(n *inode) {
	if u := fs.usage[n.ino]; n.links == 0 && (u == nil || u.opens == 0) {
		n.content = content{}
		delete(fs.usage, n.ino)
		fs.notifyInode(n, DeletedSelf)
	}
}

func (f *File) readable() bool { return f.allows(syscall.O_RDONLY) }
func (f *File) writable() bool { return f.allows(syscall.O_WRONLY) }

func (f *File) allows(access int) bool {
	mode := f.flags & oAccessMode
	return !f.closed && (mode == access || mode == syscall.O_RDWR)
}

// Flags returns the flags that the file was opened with, or that SetFlags has set.
func (f *File) Flags() int { return f.flags }

// SetFlags changes O_APPEND and O_NONBLOCK, as F_SETFL does.
func (f *File) SetFlags(flags int) {
	const changeable = syscall.O_APPEND | oNonblock
	f.flags = f.flags&^changeable | flags&changeable
}

// Zero clears a range of the file without changing its size, as punching a hole does. It frees no space.
func (f *File) Zero(off, n int64) error {
	switch {
	case off < 0 || n <= 0:
		return syscall.EINVAL
	case !f.writable():
		return syscall.EBADF
	}
	end := off + min(n, f.node.content.size-off)
	for _, i := range f.node.content.stored() {
		if from, to := max(off, i*pageSize), min(end, (i+1)*pageSize); from < to {
			f.overwrite(make([]byte, to-from), from)
		}
	}
	return nil
}

// overwrite replaces bytes within the file, whatever its flags. It keeps data.
func (f *File) overwrite(data []byte, off int64) {
	f.fs.do(op{kind: opWrite, ino: f.node.ino, off: off, data: data})
}

// Synchronous reports whether the file was opened with O_SYNC or O_DSYNC. If so, the caller syncs after each write.
func (f *File) Synchronous() bool { return f.flags&(syscall.O_SYNC|oDataSync) != 0 }

// Path returns the file's current absolute path. If the name that was opened is gone, Path returns the name that the
// file was given most recently, which may be gone too.
func (f *File) Path() string {
	if t := f.fs.tree; t.occupant(f.at) == f.node {
		return t.path(f.at)
	}
	return f.fs.tree.path(f.node.at)
}
