package simfs

import (
	"maps"
	"syscall"
)

const rootIno = 1

// A tree is the state of a file system. It changes only through apply, both while the node runs and during recovery.
// A frozen tree, which is the base of an FS and its images, never changes.
type tree struct {
	inodes  map[uint64]*inode // by inode number
	lastIno uint64            // the highest number so far
}

type inode struct {
	ino     uint64
	mode    uint32
	links   int // 0 once removed
	modTime int64
	at      slot              // the inode's most recent name; at.dir is a directory's parent
	content content           // of a regular file
	target  string            // of a symbolic link, or the name of a device
	entries map[string]uint64 // of a directory

	// The state of the page cache after a failed sync. A frozen tree has none.
	unwritten  map[int64]bool // the offsets of the pages that are clean, although the disk lacks their data
	syncError  error
	syncErrors int // how many there have been
}

// A slot is a name in a directory.
type slot struct {
	dir  uint64
	name string
}

func (n *inode) isDir() bool     { return n.mode&syscall.S_IFMT == syscall.S_IFDIR }
func (n *inode) isSymlink() bool { return n.mode&syscall.S_IFMT == syscall.S_IFLNK }

func (n *inode) info() Info {
	size := n.content.size
	if n.isDir() {
		size = pageSize
	} else if n.isSymlink() {
		size = int64(len(n.target))
	}
	blocks := int64(len(n.content.pages)) * (pageSize / 512)
	return Info{Ino: n.ino, Mode: n.mode, Links: n.links, Size: size, Blocks: blocks, ModTime: n.modTime}
}

type opKind uint8

const (
	// Directory operations.
	opCreate opKind = iota // mode, to, and data for a symbolic link
	opLink                 // to
	opRename               // from, to
	opRemove               // from

	// Changes to one inode.
	opWrite    // data, off
	opTruncate // off
	opChmod    // mode
	opTouch
	opFlush // changes nothing, but needs the file's data; see flushOnClose
)

// An op is one validated change to a tree.
type op struct {
	kind     opKind
	mode     uint32
	ino      uint64
	time     int64
	off      int64
	size     int64 // of the file, before the change
	data     []byte
	from, to slot

	// Only these change once the operation is logged, and not in a way that affects an earlier image.
	needs  []*op // earlier operations that must be durable if this one is; may include nil
	image  int   // the number of the first image that covers the operation, or 0
	failed bool  // the data of this write never reaches the disk; see FailWriteback
}

func (o *op) isDirOp() bool { return o.kind <= opRemove }

// isJournaled reports whether ext4 would write the operation to its journal.
func (o *op) isJournaled() bool { return o.isDirOp() || o.kind == opTruncate || o.kind == opFlush }

// isDirty reports whether the operation is a write whose data waits in the page cache.
func (o *op) isDirty() bool { return o.kind == opWrite && o.image == 0 && !o.failed }

// end returns the offset after a write.
func (o *op) end() int64 { return o.off + int64(len(o.data)) }

// grows reports whether a write makes its file longer.
func (o *op) grows() bool { return o.end() > o.size }

// coveredBy reports whether the operation is durable in the image with the given number.
func (o *op) coveredBy(image int) bool { return o.image != 0 && o.image <= image }

func newTree() *tree {
	root := &inode{ino: rootIno, mode: syscall.S_IFDIR | 0o755, links: 2, at: slot{dir: rootIno}, entries: map[string]uint64{}}
	return &tree{inodes: map[uint64]*inode{rootIno: root}, lastIno: rootIno}
}

// clone returns a copy of t. The original must not change afterward.
func (t *tree) clone() *tree {
	c := &tree{inodes: make(map[uint64]*inode, len(t.inodes)), lastIno: t.lastIno}
	for ino, n := range t.inodes {
		m := *n
		m.content = n.content.clone()
		m.entries = maps.Clone(n.entries)
		c.inodes[ino] = &m
	}
	return c
}

// dropUnreachable removes the inodes that no path leads to, as fsck would, and corrects the link counts of the others.
func (t *tree) dropUnreachable() {
	root := t.inodes[rootIno]
	reached := map[uint64]*inode{rootIno: root}
	for todo := []*inode{root}; len(todo) > 0; todo = todo[1:] {
		for _, ino := range todo[0].entries {
			if reached[ino] == nil {
				reached[ino] = t.inodes[ino]
				todo = append(todo, t.inodes[ino])
			}
		}
	}
	for ino, lost := range t.inodes {
		if reached[ino] == nil {
			for _, child := range lost.entries {
				if n := reached[child]; n != nil {
					n.links--
				}
			}
		}
	}
	t.inodes = reached
}

// inode returns the inode with the given number, or nil.
func (t *tree) inode(ino uint64) *inode { return t.inodes[ino] }

// occupant returns the inode that s names, or nil.
func (t *tree) occupant(s slot) *inode {
	if dir := t.inode(s.dir); dir != nil {
		return t.inode(dir.entries[s.name])
	}
	return nil
}

// allocate adds the inode that o creates, without a name, unless t has it already.
func (t *tree) allocate(o *op) {
	if t.inodes[o.ino] != nil {
		return
	}
	n := &inode{ino: o.ino, mode: o.mode, modTime: o.time, target: string(o.data)}
	if n.isDir() {
		n.entries = map[string]uint64{}
	}
	t.inodes[n.ino] = n
	t.lastIno = max(t.lastIno, n.ino)
}

func (t *tree) apply(o *op) {
	if o.kind == opCreate {
		t.allocate(o)
	}
	n := t.inode(o.ino)
	if n == nil {
		return // a checkpoint has dropped the removed file
	}
	switch o.kind {
	case opCreate, opLink:
		t.attach(n, o.to, o.time)
	case opRename:
		t.detach(o.from, o.time)
		t.detach(o.to, o.time)
		t.attach(n, o.to, o.time)
	case opRemove:
		t.detach(o.from, o.time)
	case opWrite:
		if o.failed {
			n.content.truncate(max(n.content.size, o.end()))
		} else {
			n.content.writeAt(o.data, o.off)
		}
		n.modTime = o.time
	case opTruncate:
		n.content.truncate(o.off)
		n.modTime = o.time
	case opChmod:
		n.mode = n.mode&syscall.S_IFMT | o.mode&0o7777
	case opTouch:
		n.modTime = o.time
	}
}

// attach enters n in the empty slot s.
func (t *tree) attach(n *inode, s slot, now int64) {
	dir := t.inodes[s.dir]
	dir.entries[s.name], dir.modTime = n.ino, now
	n.at = s
	n.links++
	if n.isDir() {
		n.links++   // "."
		dir.links++ // ".."
	}
}

// detach removes the entry in s, if there is one.
func (t *tree) detach(s slot, now int64) {
	dir, n := t.inodes[s.dir], t.occupant(s)
	if n == nil {
		return
	}
	delete(dir.entries, s.name)
	dir.modTime = now
	n.links--
	if n.isDir() {
		n.links--
		dir.links--
	}
}

// contains reports whether the directory dir is n or lies below n.
func (t *tree) contains(n, dir *inode) bool {
	for dir != n && dir.ino != rootIno {
		dir = t.inodes[dir.at.dir]
	}
	return dir == n
}

// path returns the absolute path of s.
func (t *tree) path(s slot) string {
	path := "/" + s.name
	for dir := t.inode(s.dir); dir != nil && dir.ino != rootIno; dir = t.inode(dir.at.dir) {
		path = "/" + dir.at.name + path
	}
	return path
}
