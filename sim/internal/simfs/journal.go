package simfs

import "slices"

// An opID is a position in a journal, counted from 1. Zero means no operation, or one from before the FS started.
type opID int32

// A journal logs every change to an FS and tracks which changes have been synced.
// The slices ops and synced only grow, so images share their prefixes.
type journal struct {
	ops    []*op
	synced []opID // in the order of syncing; includes every dependency of its members

	status    []status   // parallel to ops
	histories []*history // by inode number
	lastMove  opID       // the last move of a directory to another parent
	allSynced opID       // every operation up to this one is synced
}

type status struct {
	synced bool
	needs  []opID // earlier operations that must be durable if this one is
}

// A history indexes the operations that involve one inode.
type history struct {
	created opID
	linked  opID            // the creation or the last hard link
	pending []opID          // changes to the inode or its entries since it was last synced
	byName  map[string]opID // the last pending operation on each of a directory's names
}

func (j *journal) history(ino uint64) *history {
	j.histories = extend(j.histories, int(ino)+1)
	if j.histories[ino] == nil {
		j.histories[ino] = &history{}
	}
	return j.histories[ino]
}

// record logs o, which is about to be applied to t.
func (j *journal) record(o *op, t *tree) {
	j.ops = append(j.ops, o)
	id := opID(len(j.ops))
	var needs []opID
	if o.isDirOp() {
		needs = j.recordDirOp(id, o, t)
	} else {
		h := j.history(o.ino)
		h.pending = append(h.pending, id)
	}
	j.status = append(j.status, status{needs: needs})
}

// recordDirOp indexes a directory operation and returns its dependencies. Any set of operations that includes its own
// dependencies yields a well-formed tree when it is applied in order.
func (j *journal) recordDirOp(id opID, o *op, t *tree) (needs []opID) {
	switch h := j.history(o.ino); {
	case o.kind == opCreate:
		h.created, h.linked = id, id
	case o.kind == opLink:
		needs = append(needs, h.linked)
		h.linked = id
	case o.kind == opRename && o.from.dir != o.to.dir && t.inodes[o.ino].isDir():
		needs = append(needs, j.lastMove) // reordered moves could form a cycle
		j.lastMove = id
	}
	removed := t.occupant(o.to)
	if o.kind == opRemove {
		removed = t.inodes[o.ino]
	}
	if removed != nil {
		h := j.history(removed.ino)
		needs = append(needs, h.linked) // the file must not lose its only durable name
		if removed.isDir() {
			needs = append(needs, h.pending...) // the directory must be empty
		}
	}
	for _, s := range []slot{o.from, o.to} {
		if s.dir == 0 {
			continue
		}
		dir := j.history(s.dir)
		needs = append(needs, dir.created, dir.byName[s.name])
		if dir.byName == nil {
			dir.byName = map[string]opID{}
		}
		dir.byName[s.name] = id
		dir.pending = append(dir.pending, id)
	}
	return needs
}

// sync marks the operations in todo and their dependencies as synced. It overwrites todo.
func (j *journal) sync(todo []opID) {
	for len(todo) > 0 {
		id := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if id != 0 && !j.status[id-1].synced {
			todo = append(todo, j.status[id-1].needs...)
			j.status[id-1] = status{synced: true}
			j.synced = append(j.synced, id)
		}
	}
}

// Sync is fsync(2). It returns nil if earlier images already cover everything that it would make durable.
// Those images may still be in flight, and the caller must then wait for them.
func (f *File) Sync() *Image {
	j := &f.fs.journal
	h, before := j.history(f.node.ino), len(j.synced)
	j.sync(append(h.pending, h.created))
	h.pending, h.byName = h.pending[:0], nil
	if len(j.synced) == before {
		return nil
	}
	return f.fs.image("fsync " + f.Path())
}

// SyncAll is sync(2). It never returns nil.
func (fs *FS) SyncAll() *Image {
	j := &fs.journal
	for int(j.allSynced) < len(j.ops) {
		j.allSynced++
		j.sync([]opID{j.allSynced})
	}
	return fs.image("sync")
}

func (fs *FS) image(label string) *Image {
	return &Image{label: label, base: fs.base, ops: slices.Clip(fs.journal.ops), synced: slices.Clip(fs.journal.synced)}
}
