package simfs

import (
	"strings"
	"syscall"
)

// FS is one incarnation of a node's file system.
//
// In the methods that take a path, dir is the directory that a relative path starts from, as in openat(2). It is ignored
// for an absolute path, and may then be nil.
type FS struct {
	Lost []Loss // what the crash that this FS was recovered from lost
	// Damage is a hash of what that crash left of each unsynced change. Unlike Lost, it tells which bytes survived.
	Damage uint64

	settings

	identity *byte  // its address identifies this FS's images
	origin   *Image // the image that this FS was recovered from, or nil
	base     *tree  // the frozen state at the last checkpoint
	tree     *tree  // the current state: base with the whole journal applied
	journal  journal
	settled  int                  // the number of the last image that was passed to Settle
	liveCost int64                // an estimate of the memory of tree
	usage    map[uint64]*usage    // by inode number
	real     map[uint64]*realFile // by inode number; see Share
	enforced bool                 // see Enforce
	sealed   bool                 // see SealKernelFolders
	notify   func(Event)          // may be nil
	isCopy   bool                 // see Snapshot
	changes  []Change             // of a copy, since the last call to TakeChanges
}

// settings are the parts of an FS that outlast a crash.
type settings struct {
	model    Model
	hashSeed uint64 // determines the order of directory entries
	now      int64
	full     bool
	spare    int64 // the bytes that a full disk still has room for, or noSpare
}

// noSpare is the spare room of a full disk that refuses every write that grows a file.
const noSpare = -1

// Info is the result of stat(2).
type Info struct {
	Ino     uint64
	Mode    uint32 // with the S_IF* bits
	Links   int
	Size    int64
	Blocks  int64 // of 512 bytes, without holes
	ModTime int64 // in Unix nanoseconds
}

// New returns a file system with the given directories and their parents, all durable.
// It panics if a directory cannot be created.
func New(dirs ...string) *FS {
	fs := mount(newTree(), nil, settings{model: Ordered, spare: noSpare})
	for _, dir := range dirs {
		path := ""
		for name := range strings.SplitSeq(dir, "/") {
			path += "/" + name
			if err := fs.Mkdir(nil, path, 0o755); err != nil && err != syscall.EEXIST {
				panic("simfs: mkdir " + dir + ": " + err.Error())
			}
		}
	}
	return mount(fs.tree, nil, fs.settings)
}

// mount freezes base and returns a file system that starts from it.
func mount(base *tree, origin *Image, s settings) *FS {
	return &FS{
		settings: s,
		identity: new(byte),
		origin:   origin,
		base:     base,
		tree:     base.clone(),
		journal:  journal{histories: map[uint64]*history{}},
		usage:    map[uint64]*usage{},
	}
}

// Configure sets the model, which is Ordered by default, and the seed for the order of directory entries. It must be
// called before the first change.
func (fs *FS) Configure(m Model, hashSeed uint64) {
	fs.model = m
	fs.hashSeed = hashSeed
}

// Unsynced returns the number of changes that no sync has covered.
func (fs *FS) Unsynced() int { return fs.journal.unsynced }

// SetTime sets the modification time that later changes record.
func (fs *FS) SetTime(unixNano int64) { fs.now = unixNano }

// SetFull sets whether the disk is full. While it is, creating an entry fails with ENOSPC, and so does growing a file
// beyond the space that Allocate reserved. Overwriting, renaming and removing still work.
func (fs *FS) SetFull(full bool) {
	fs.full = full
	if !full {
		fs.spare = noSpare
	}
}

// SetSpare gives a full disk room for some more bytes, and lets files fill their last blocks. The write that uses up the
// room is short. Entries can be created until then.
func (fs *FS) SetSpare(bytes int64) { fs.spare = roundDown(bytes, fs.model.allocationUnit()) }

// refusesEntries reports whether the disk is too full for a new directory entry.
func (fs *FS) refusesEntries() bool { return fs.full && fs.spare <= 0 }

// do logs and applies a validated change at the current time.
func (fs *FS) do(o op) {
	if o.kind != opTouch {
		o.time = fs.now
	}
	if fs.isCopy {
		fs.changes = append(fs.changes, changeOf(&o))
	}
	if n := fs.tree.inodes[o.ino]; n != nil {
		o.size = n.content.size
		if len(n.unwritten) > 0 {
			fs.redirty(n, &o)
		}
	}
	fs.record(&o)
	fs.tree.apply(&o)
	fs.mirror(&o)
}

// create makes a new inode in the empty slot s.
func (fs *FS) create(s slot, mode uint32, target string) error {
	if !fs.mayChange(fs.tree.inodes[s.dir]) {
		return syscall.EACCES
	}
	if fs.refusesEntries() {
		return syscall.ENOSPC
	}
	fs.do(op{kind: opCreate, ino: fs.tree.lastIno + 1, mode: mode, to: s, data: []byte(target)})
	fs.notifyEntry(fs.tree.occupant(s), s, Created)
	return nil
}

// Stat is stat(2), or lstat(2) if follow is false.
func (fs *FS) Stat(dir *File, path string, follow bool) (Info, error) {
	n, err := fs.find(dir, path, follow)
	if err != nil {
		return Info{}, err
	}
	return n.info(), nil
}

// Readlink is readlinkat(2).
func (fs *FS) Readlink(dir *File, path string) (string, error) {
	n, err := fs.find(dir, path, false)
	if err != nil {
		return "", err
	}
	if !n.isSymlink() {
		return "", syscall.EINVAL
	}
	return n.target, nil
}

// Chmod is fchmodat(2). Permissions have no effect before Enforce.
func (fs *FS) Chmod(dir *File, path string, perm uint32) error {
	n, err := fs.find(dir, path, true)
	if err == nil {
		fs.do(op{kind: opChmod, ino: n.ino, mode: perm})
		fs.notifyBoth(n, n.at, AttributesChanged)
	}
	return err
}

// Touch sets the modification time of the inode with a number that Stat has returned.
func (fs *FS) Touch(ino uint64, unixNano int64) {
	fs.do(op{kind: opTouch, ino: ino, time: unixNano})
	fs.notifyBoth(fs.tree.inode(ino), slot{}, AttributesChanged)
}
