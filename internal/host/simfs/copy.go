package simfs

import (
	"maps"
	"slices"
)

// This file lets another process work on a copy of a file system. The original repeats the copy's changes, and so can
// decide what a crash leaves, however the other process has ended.

// Snapshot is the current contents of a file system, in a form that package gob can encode.
type Snapshot struct {
	Model    Model
	HashSeed uint64
	LastIno  uint64
	Inodes   []SavedInode
}

// SavedInode is an inode of a [Snapshot].
type SavedInode struct {
	Ino     uint64
	Mode    uint32
	Links   int
	ModTime int64
	At      SavedSlot
	Size    int64
	Pages   map[int64][]byte
	Target  string
	Entries map[string]uint64
}

// SavedSlot is a name in a directory.
type SavedSlot struct {
	Dir  uint64
	Name string
}

func (s slot) saved() SavedSlot { return SavedSlot{s.dir, s.name} }
func (s SavedSlot) slot() slot  { return slot{s.Dir, s.Name} }

// Snapshot returns the files that have a name. It shares memory with fs, and is valid until fs changes.
func (fs *FS) Snapshot() *Snapshot {
	s := &Snapshot{Model: fs.model, HashSeed: fs.hashSeed, LastIno: fs.tree.lastIno}
	for _, ino := range slices.Sorted(maps.Keys(fs.tree.inodes)) {
		n := fs.tree.inodes[ino]
		if n.links == 0 {
			continue
		}
		pages := make(map[int64][]byte, len(n.content.pages))
		for i, p := range n.content.pages {
			pages[i] = p.data
		}
		s.Inodes = append(s.Inodes, SavedInode{
			Ino: ino, Mode: n.mode, Links: n.links, ModTime: n.modTime, At: n.at.saved(),
			Size: n.content.size, Pages: pages, Target: n.target, Entries: n.entries,
		})
	}
	return s
}

// Copy returns a file system with the snapshot's contents, which logs its changes for [FS.TakeChanges]. It takes all
// contents for synced. Only the original knows better.
func (s *Snapshot) Copy() *FS {
	t := &tree{inodes: map[uint64]*inode{}, lastIno: s.LastIno}
	for _, saved := range s.Inodes {
		n := &inode{
			ino: saved.Ino, mode: saved.Mode, links: saved.Links, modTime: saved.ModTime, at: saved.At.slot(),
			content: content{size: saved.Size, pages: map[int64]page{}}, target: saved.Target,
		}
		for i, data := range saved.Pages {
			n.content.pages[i] = page{data: data, shared: true}
		}
		if n.isDir() {
			n.entries = map[string]uint64{}
			maps.Copy(n.entries, saved.Entries)
		}
		t.inodes[n.ino] = n
	}
	fs := mount(t, nil, settings{model: s.Model, hashSeed: s.HashSeed, spare: noSpare})
	fs.isCopy = true
	return fs
}

// Change is something that has happened to a copy. Package kernel sends each field to the original's process.
type Change struct {
	Kind changeKind
	Ino  uint64
	Off  int64

	// These describe an operation.
	Op       opKind
	Mode     uint32
	Time     int64
	Data     []byte
	From, To SavedSlot

	// These describe a sync.
	Label  string
	Length int64
}

type changeKind uint8

const (
	operation changeKind = iota
	syncFile
	syncRange
	syncAll
	flush
	failWriteback
)

func changeOf(o *op) Change {
	return Change{Op: o.kind, Ino: o.ino, Off: o.off, Mode: o.mode, Time: o.time, Data: o.data, From: o.from.saved(), To: o.to.saved()}
}

// TakeChanges returns what has happened to a copy since the last call.
func (fs *FS) TakeChanges() []Change {
	changes := fs.changes
	fs.changes = nil
	return changes
}

// Repeat applies a change of a copy to the original. If the change is a sync, it returns the image.
func (fs *FS) Repeat(c Change) *Image {
	if c.Kind != operation {
		return fs.perform(c)
	}
	if c.Op != opTouch {
		fs.now = c.Time
	}
	fs.do(op{kind: c.Op, ino: c.Ino, off: c.Off, mode: c.Mode, time: c.Time, data: c.Data, from: c.From.slot(), to: c.To.slot()})
	return nil
}

// perform makes a change that only affects what is durable.
func (fs *FS) perform(c Change) *Image {
	if fs.isCopy {
		fs.changes = append(fs.changes, c)
	}
	switch c.Kind {
	case syncFile:
		return fs.syncFile(c.Ino, c.Label)
	case syncRange:
		return fs.syncRange(c.Ino, c.Label, c.Off, c.Length)
	case syncAll:
		return fs.syncAll(c.Label)
	case flush:
		fs.flush(c.Ino)
	case failWriteback:
		if n := fs.tree.inode(c.Ino); n != nil { // the original forgets a removed file even if the copy has it open
			fs.failWriteback(n)
		}
	}
	return nil
}
