package simfs

import "lightcone/sim"

// The probabilities of the crash model. See the package comment.
const (
	pDataLost      = 0.40
	pDataKept      = 0.15
	pDataReordered = 0.15
	pDirOpsLost    = 0.40
)

// Crash returns the file system that the node finds when it restarts, given the image that survived on its disk:
//
//   - If fs returned the image, every change that the image does not cover is unsynced.
//   - If the image is nil or is the one that fs was recovered from, every change since fs started is unsynced.
//   - Any other image, such as a backup or a corrupted copy, is used as it is.
//
// Everything in the result is durable. The result inherits the settings of SetTime and SetFull, and has no open files.
// Crash takes exactly one draw from r, and does not change fs.
func (fs *FS) Crash(durable *Image, r *sim.Rand) *FS {
	seed := r.Uint64()
	var kept []*op
	switch {
	case durable == nil || durable == fs.origin:
		kept = survivors(fs.journal.ops, nil, seed)
	case durable.base == fs.base:
		kept = survivors(fs.journal.ops, durable.synced, seed)
	default:
		return fs.successor(durable.tree(), durable)
	}
	next := fs.successor(replay(fs.base, kept), durable)
	next.Lost = losses(fs.journal.ops, kept, fs.tree, next.base)
	return next
}

// successor returns a file system that starts from t and has the settings of fs.
func (fs *FS) successor(t *tree, durable *Image) *FS {
	next := mount(t, durable)
	next.now, next.full = fs.now, fs.full
	return next
}

// survivors returns a copy of ops in which the operations that a crash loses are nil, and torn writes are shortened.
func survivors(ops []*op, synced []opID, seed uint64) []*op {
	kept := selected(ops, synced)
	var unsynced [][]int // positions in ops, by inode number; directory operations are at 0
	for i, o := range ops {
		if kept[i] != nil {
			continue
		}
		key := int(o.ino)
		if o.isDirOp() {
			key = 0
		}
		unsynced = extend(unsynced, key+1)
		unsynced[key] = append(unsynced[key], i)
	}
	for key, positions := range unsynced {
		if len(positions) == 0 {
			continue
		}
		group := make([]*op, len(positions))
		for k, i := range positions {
			group[k] = ops[i]
		}
		crash := crashFile
		if key == 0 {
			crash = crashDirOps
		}
		r := sim.NewRand(seed, uint64(key))
		for k, o := range crash(group, &r) {
			kept[positions[k]] = o
		}
	}
	return kept
}

// crashDirOps returns the prefix of the unsynced directory operations that survives.
func crashDirOps(ops []*op, r *sim.Rand) []*op {
	if r.Bool(pDirOpsLost) {
		return nil
	}
	return ops[:1+r.IntN(len(ops))]
}

// crashFile edits one inode's unsynced changes, and returns the prefix that survives. Gaps in the prefix are nil.
func crashFile(ops []*op, r *sim.Rand) []*op {
	switch u := r.Float64(); {
	case u < pDataLost:
		return nil
	case u < pDataLost+pDataKept:
		return ops
	case u < pDataLost+pDataKept+pDataReordered && overwrites(ops) > 1:
		for i, o := range ops {
			if o.overwrite && r.Bool(0.5) {
				ops[i] = nil
			}
		}
		return ops
	}
	last := r.IntN(len(ops))
	torn := *ops[last]
	if torn.kind != opWrite {
		return ops[:last]
	}
	if torn.data = torn.data[:r.IntN(len(torn.data))]; len(torn.data) == 0 {
		return ops[:last]
	}
	return append(ops[:last], &torn)
}

func overwrites(ops []*op) (n int) {
	for _, o := range ops {
		if o.overwrite {
			n++
		}
	}
	return n
}
