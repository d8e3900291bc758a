package simfs

import (
	"maps"
	"syscall"
)

const rootIno = 1

// A tree is the state of a file system. It changes only through apply, both while the node runs and during recovery.
// A frozen tree, which is the base of an FS and its images, never changes.
type tree struct {
	inodes []*inode // by inode number; nil where there is none
}

type inode struct {
	ino     uint64
	mode    uint32
	links   int // 0 once removed
	modTime int64
	at      slot              // the inode's most recent name; at.dir is a directory's parent
	content content           // of a regular file
	target  string            // of a symbolic link
	entries map[string]uint64 // of a directory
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
	return Info{Ino: n.ino, Mode: n.mode, Links: n.links, Size: size, ModTime: n.modTime}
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
)

// An op is one validated change to a tree. It is immutable once logged.
type op struct {
	kind      opKind
	overwrite bool // the write starts within the file's existing bytes
	mode      uint32
	ino       uint64
	time      int64
	off       int64
	data      []byte
	from, to  slot
}

func (o *op) isDirOp() bool { return o.kind <= opRemove }

func newTree() *tree {
	root := &inode{ino: rootIno, mode: syscall.S_IFDIR | 0o755, links: 2, at: slot{dir: rootIno}, entries: map[string]uint64{}}
	return &tree{inodes: []*inode{rootIno: root}}
}

// clone returns a copy of t without its removed inodes. The original must not change afterward.
func (t *tree) clone() *tree {
	c := &tree{}
	for _, n := range t.inodes {
		if n != nil && n.links > 0 {
			m := *n
			m.content, m.entries = n.content.clone(), maps.Clone(n.entries)
			c.add(&m)
		}
	}
	return c
}

func (t *tree) add(n *inode) {
	t.inodes = extend(t.inodes, int(n.ino)+1)
	t.inodes[n.ino] = n
}

// inode returns the inode with the given number, or nil.
func (t *tree) inode(ino uint64) *inode {
	if ino >= uint64(len(t.inodes)) {
		return nil
	}
	return t.inodes[ino]
}

// occupant returns the inode that s names, or nil.
func (t *tree) occupant(s slot) *inode {
	if dir := t.inode(s.dir); dir != nil {
		return t.inode(dir.entries[s.name])
	}
	return nil
}

func (t *tree) apply(o *op) {
	if o.kind == opCreate {
		n := &inode{ino: o.ino, mode: o.mode, modTime: o.time, target: string(o.data)}
		if n.isDir() {
			n.entries = map[string]uint64{}
		}
		t.add(n)
	}
	n := t.inode(o.ino)
	if n == nil {
		return // a crash lost the inode's creation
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
		n.content.writeAt(o.data, o.off)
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
