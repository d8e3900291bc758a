package simfs

// This file reports the changes and accesses that inotify(7) can watch.

// The kinds of event, with the values of Linux.
const (
	Accessed = 1 << iota
	Modified
	AttributesChanged
	ClosedAfterWrite
	ClosedWithoutWrite
	Opened
	MovedFrom
	MovedTo
	Created
	Deleted
	DeletedSelf
	MovedSelf

	OfDirectory = 1 << 30 // is added to the kind if the event is about a directory
)

// Event is something that has happened to an inode, or to an entry of a directory.
type Event struct {
	Ino      uint64
	Kind     uint32
	Name     string // of the entry, or empty
	Unlinked bool   // the entry is gone, but its file is still open
}

// Notify sets the function that is told about all events. It may be nil.
func (fs *FS) Notify(f func(Event)) { fs.notify = f }

func kindFor(n *inode, kind uint32) uint32 {
	if n.isDir() && kind != DeletedSelf && kind != MovedSelf {
		return kind | OfDirectory
	}
	return kind
}

// notifyInode reports an event to the watchers of an inode.
func (fs *FS) notifyInode(n *inode, kind uint32) {
	if fs.notify != nil {
		fs.notify(Event{Ino: n.ino, Kind: kindFor(n, kind)})
	}
}

// notifyEntry reports an event to the watchers of a directory that has or had an entry for n.
func (fs *FS) notifyEntry(n *inode, at slot, kind uint32) {
	if fs.notify != nil {
		fs.notify(Event{Ino: at.dir, Kind: kindFor(n, kind), Name: at.name})
	}
}

// notifyBoth reports an event to the watchers of an inode, and to those of the directory through which it was reached.
func (fs *FS) notifyBoth(n *inode, at slot, kind uint32) {
	if fs.notify == nil || n == nil {
		return
	}
	if fs.tree.occupant(at) != n {
		at = n.at
	}
	if at.name != "" {
		fs.notify(Event{Ino: at.dir, Kind: kindFor(n, kind), Name: at.name, Unlinked: fs.tree.occupant(at) != n})
	}
	fs.notifyInode(n, kind)
}

func (f *File) notify(kind uint32) { f.fs.notifyBoth(f.node, f.at, kind) }
