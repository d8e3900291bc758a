package simfs

// A journal logs the changes to an FS since its last checkpoint, and tracks which of them have been synced.
type journal struct {
	ops       []*op // only grows until a checkpoint replaces it, so images share its prefixes
	syncs     int   // the number of images so far
	allSynced int   // this many operations at the start of ops are known to be synced

	unsynced     int   // the number of operations that no sync has covered
	unsyncedCost int64 // their memory, in bytes
	syncedCost   int64 // the memory of the other operations

	histories     map[uint64]*history // by inode number
	lastMove      *op                 // the last move of a directory to another parent
	lastJournaled *op                 // the last directory operation or truncation, if the model has one journal
}

// A history indexes the operations that involve one inode. Any of them may be nil.
type history struct {
	created *op
	linked  *op            // the creation or the last hard link
	pending []*op          // a sync of the inode must cover these, and what they need
	byName  map[string]*op // the last operation on each of a directory's names
	emptied bool           // the file was truncated to nothing, and has not been closed since
}

func (j *journal) history(ino uint64) *history {
	if j.histories[ino] == nil {
		j.histories[ino] = &history{}
	}
	return j.histories[ino]
}

// record logs o, which is about to be applied to the tree.
func (fs *FS) record(o *op) {
	j := &fs.journal
	j.ops = append(j.ops, o)
	j.unsynced++
	j.unsyncedCost += o.cost()
	if fs.model.hasOneJournal() {
		fs.orderInJournal(o)
	}
	if o.isDirOp() {
		fs.recordDirOp(o)
	} else {
		h := j.history(o.ino)
		h.pending = append(h.pending, o)
	}
}

// orderInJournal adds the dependencies of ext4's journal: no change reaches the disk before an earlier directory
// operation or truncation.
func (fs *FS) orderInJournal(o *op) {
	j := &fs.journal
	o.needs = append(o.needs, j.lastJournaled)
	if !o.isJournaled() {
		return
	}
	j.lastJournaled = o
	h := j.history(o.ino)
	replaces := o.kind == opRename && fs.tree.occupant(o.to) != nil
	if replaces || o.kind == opTruncate || o.kind == opFlush {
		o.needs = append(o.needs, h.pending...)
		h.pending = nil // any sync covers o
	}
	if o.kind == opTruncate && o.off == 0 {
		h.emptied = true
	}
}

// flushOnClose is the half of auto_da_alloc that protects a file that was truncated and written again: its data reaches
// the disk with the next commit of the journal.
func (f *File) flushOnClose() {
	if h := f.fs.journal.histories[f.node.ino]; h != nil && h.emptied {
		f.fs.perform(Change{Kind: flush, Ino: f.node.ino})
	}
}

func (fs *FS) flush(ino uint64) {
	fs.journal.history(ino).emptied = false
	fs.record(&op{kind: opFlush, ino: ino})
}

// recordDirOp indexes a directory operation and adds its dependencies. Any set of operations that includes its own
// dependencies yields a well-formed tree when it is applied in order.
func (fs *FS) recordDirOp(o *op) {
	j := &fs.journal
	t := fs.tree
	changesParent := o.kind == opRename && o.from.dir != o.to.dir
	switch h := j.history(o.ino); {
	case o.kind == opCreate:
		h.created = o
		h.linked = o
	case o.kind == opLink:
		o.needs = append(o.needs, h.linked)
		h.linked = o
	case changesParent && t.inodes[o.ino].isDir():
		o.needs = append(o.needs, j.lastMove) // reordered moves could form a cycle
		j.lastMove = o
	}
	if changesParent || o.kind == opLink {
		// A durable file must not move into a directory that a crash can take away.
		for dir := t.inodes[o.to.dir]; dir.ino != rootIno; dir = t.inodes[dir.at.dir] {
			o.needs = append(o.needs, j.history(dir.ino).created)
		}
	}
	removed := t.occupant(o.to)
	if o.kind == opRemove {
		removed = t.inodes[o.ino]
	}
	if removed != nil {
		h := j.history(removed.ino)
		o.needs = append(o.needs, h.linked) // the file must not lose its only durable name
		for _, last := range h.byName {     // a directory must be empty; the order of needs has no effect
			o.needs = append(o.needs, last)
		}
	}
	for _, s := range []slot{o.from, o.to} {
		if s.dir == 0 {
			continue
		}
		dir := j.history(s.dir)
		o.needs = append(o.needs, dir.byName[s.name])
		if fs.model.syncsCreation() {
			o.needs = append(o.needs, dir.created)
		}
		if dir.byName == nil {
			dir.byName = map[string]*op{}
		}
		dir.byName[s.name] = o
		dir.pending = append(dir.pending, o)
	}
}

// withNeeds calls visit for the operations in todo and, whenever it returns true, for that operation's dependencies.
// It overwrites todo.
func withNeeds(todo []*op, visit func(*op) bool) {
	for len(todo) > 0 {
		o := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if o != nil && visit(o) {
			todo = append(todo, o.needs...)
		}
	}
}

// cover assigns the operations in todo and their dependencies to the next image. It overwrites todo.
func (j *journal) cover(todo []*op) {
	withNeeds(todo, func(o *op) bool {
		if o.image != 0 {
			return false
		}
		o.image = j.syncs + 1
		j.unsynced--
		j.unsyncedCost -= o.cost()
		j.syncedCost += o.cost()
		return true
	})
}
