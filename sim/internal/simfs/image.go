package simfs

import "lightcone/sim"

// Image is the durable state of a whole file system once a sync completes. It is immutable, as is everything that it
// points to. An image is a position in a journal, so it takes constant time and space to make.
type Image struct {
	label  string
	base   *tree
	ops    []*op
	synced []opID // the ops that are durable
}

// String names the sync that made the image, such as "fsync /data/wal".
func (im *Image) String() string { return im.label }

// Corrupt returns a new *Image with one bit flipped in a random nonempty file. If all files are empty, it returns im.
func (im *Image) Corrupt(r *sim.Rand) sim.Message {
	t := im.tree()
	var files []*inode
	for _, n := range t.inodes {
		if n != nil && n.links > 0 && n.content.size > 0 {
			files = append(files, n)
		}
	}
	if len(files) == 0 {
		return im
	}
	n := files[r.IntN(len(files))]
	bit := int64(r.Uint64N(uint64(n.content.size) * 8))
	var b [1]byte
	n.content.readAt(b[:], bit/8)
	b[0] ^= 1 << (bit % 8)
	n.content.writeAt(b[:], bit/8)
	return &Image{label: im.label + " with a bit flipped in " + t.path(n.at), base: t}
}

// tree materializes the image.
func (im *Image) tree() *tree { return replay(im.base, selected(im.ops, im.synced)) }

// selected returns a copy of ops in which the operations that are not among ids are nil.
func selected(ops []*op, ids []opID) []*op {
	kept := make([]*op, len(ops))
	for _, id := range ids {
		kept[id-1] = ops[id-1]
	}
	return kept
}

// replay returns a copy of base with the non-nil operations applied in order.
func replay(base *tree, ops []*op) *tree {
	t := base.clone()
	for _, o := range ops {
		if o != nil {
			t.apply(o)
		}
	}
	return t
}
