package simfs

import (
	"hash/crc32"

	"lightcone/sim"
)

// The probabilities of the crash model. They favor the outcomes that expose bugs, and are not measured.
const (
	pDirOpsLost      = 0.40
	pDirOpsReordered = 0.50 // if they are not all lost, and the model allows it
	pDataLost        = 0.35
	pDataKept        = 0.15
	pDataReordered   = 0.25
)

// Crash returns the file system that the node finds after a power failure, given the image that survived on its disk:
//
//   - If fs returned the image, every change that the image does not cover is unsynced.
//   - If the image is nil or is the one that fs was recovered from, every change since fs started is unsynced.
//   - Any other image, such as a backup or a corrupted copy, is used as it is.
//
// Everything in the result is durable. The result inherits the settings of fs, and has no open files.
// Crash takes exactly one draw from r, and does not change fs.
func (fs *FS) Crash(durable *Image, r *sim.Rand) *FS {
	c := powerFailure{model: fs.model, seed: r.Uint64(), left: map[*op]remains{}}
	switch {
	case durable == nil || durable == fs.origin:
	case durable.owner == fs.identity:
		c.image = durable.number
	default:
		return mount(durable.tree(), durable, fs.settings)
	}
	c.decide(fs.journal.ops)
	after := replay(fs.base, fs.journal.ops, c.image, c.left)
	after.dropUnreachable()
	next := mount(after, durable, fs.settings)
	next.Lost = c.losses(fs.journal.ops, fs.tree, after)
	next.Damage = c.hash(fs.journal.ops)
	return next
}

// hash returns a hash of what is left of some operations.
func (c *powerFailure) hash(ops []*op) (sum uint64) {
	for i, o := range ops {
		for _, part := range c.left[o].ops {
			r := sim.NewRand(sum, uint64(i), uint64(part.off), uint64(crc32.ChecksumIEEE(part.data)))
			sum = r.Uint64()
		}
	}
	return sum
}

// A powerFailure decides what is left of the unsynced operations.
type powerFailure struct {
	model Model
	seed  uint64
	image int             // the number of the image that survived, or 0
	left  map[*op]remains // has no entry for an operation that is lost
}

// remains is the part of an unsynced operation that reached the disk.
type remains struct {
	ops []*op // these are applied in its place

	// These describe a write.
	bytes  int    // how much of its data survived
	gap    bool   // some of that data follows data that was lost
	filler string // what the file holds in place of appended data that was lost, or ""
}

func whole(o *op) remains { return remains{ops: []*op{o}, bytes: len(o.data)} }

// survives reports whether an operation, which may be nil, is known to reach the disk.
func (c *powerFailure) survives(o *op) bool {
	_, kept := c.left[o]
	return o == nil || kept || o.coveredBy(c.image)
}

// keep lets an operation and its dependencies survive.
func (c *powerFailure) keep(o *op) {
	withNeeds([]*op{o}, func(o *op) bool {
		if c.survives(o) {
			return false
		}
		c.left[o] = whole(o)
		return true
	})
}

// decide fills in c.left: first for the metadata, and then for each file, which has a random stream of its own.
func (c *powerFailure) decide(ops []*op) {
	isMetadata := func(o *op) bool { return o.isDirOp() || c.model.hasOneJournal() && o.isJournaled() }
	var metadata []*op
	for _, o := range ops {
		if isMetadata(o) && !c.survives(o) {
			metadata = append(metadata, o)
		}
	}
	c.decideMetadata(metadata)

	files := map[uint64][]*op{}
	for _, o := range ops {
		possible := !isMetadata(o) && !c.survives(o)
		for _, needed := range o.needs {
			possible = possible && c.survives(needed)
		}
		if possible {
			files[o.ino] = append(files[o.ino], o)
		}
	}
	for ino, changes := range files { // the files are independent, so their order has no effect
		r := sim.NewRand(c.seed, ino)
		c.decideFile(changes, &r)
	}
}

func (c *powerFailure) decideMetadata(ops []*op) {
	r := sim.NewRand(c.seed, 0)
	if len(ops) == 0 || r.Bool(pDirOpsLost) {
		return
	}
	prefix := ops[:1+r.IntN(len(ops))]
	if !c.model.reordersDirOps() || !r.Bool(pDirOpsReordered) {
		for _, o := range prefix {
			c.keep(o)
		}
		return
	}
	for _, o := range ops {
		if r.Bool(0.5) {
			c.keep(o)
		}
	}
}

// decideFile decides about one inode's unsynced changes.
func (c *powerFailure) decideFile(ops []*op, r *sim.Rand) {
	prefix := ops
	switch u := r.Float64(); {
	case u < pDataLost:
		return
	case u < pDataLost+pDataKept:
	case u < pDataLost+pDataKept+pDataReordered:
		if r.Bool(0.5) {
			prefix = c.tornPrefix(ops, r)
		}
		c.reorder(ops, prefix, r)
		return
	default:
		prefix = c.tornPrefix(ops, r)
	}
	for i, o := range prefix {
		c.left[ops[i]] = whole(o)
	}
}
