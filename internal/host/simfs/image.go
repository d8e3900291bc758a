package simfs

import (
	"maps"
	"slices"
	"strings"

	"lightcone/sim"
)

// Image is the durable state of a whole file system once a sync completes. That state never changes. An image is a
// position in a journal, so it takes constant time and space to make.
type Image struct {
	Flip Flip // set in the result of Corrupt

	label  string
	owner  *byte // the identity of the FS that made the image, or nil
	number int   // counts the images of that FS, from 1
	base   *tree
	ops    []*op // some of them are durable; see op.coveredBy
}

// Flip is a byte of a file that has changed on the disk.
type Flip struct {
	Ino      uint64
	Off      int64
	From, To byte
}

// Rot makes a flip on the disk visible to reads. It does nothing if the program has since overwritten or removed the byte.
func (fs *FS) Rot(f Flip) {
	var b [1]byte
	n := fs.tree.inodes[f.Ino]
	if n == nil || n.content.readAt(b[:], f.Off) == 0 || b[0] != f.From {
		return
	}
	now := fs.now
	fs.now = n.modTime // the file does not look changed
	fs.do(op{kind: opWrite, ino: f.Ino, off: f.Off, data: []byte{f.To}})
	fs.now = now
}

// String names the sync that made the image, such as "fsync /data/wal".
func (im *Image) String() string { return im.label }

// Corrupt returns a new *Image with one bit flipped in a random nonempty file that is not the system's. If there is
// no such file, it returns im.
func (im *Image) Corrupt(r *sim.Rand) sim.Message {
	t := im.tree()
	var files []*inode
	for _, ino := range slices.Sorted(maps.Keys(t.inodes)) {
		if n := t.inodes[ino]; n.content.size > 0 && !isSystemFile(t.path(n.at)) {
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
	flip := Flip{Ino: n.ino, Off: bit / 8, From: b[0], To: b[0] ^ 1<<(bit%8)}
	n.content.writeAt([]byte{flip.To}, flip.Off)
	return &Image{Flip: flip, label: im.label + " with a bit flipped in " + t.path(n.at), base: t}
}

// isSystemFile reports whether a path is in one of the folders that the kernel fills. Damage there would tell nothing
// about the program.
func isSystemFile(path string) bool {
	folder, _, _ := strings.Cut(path[1:], "/")
	return folder == "etc" || folder == "usr" || folder == "proc" || folder == "sys"
}

// tree materializes the image.
func (im *Image) tree() *tree {
	t := replay(im.base, im.ops, im.number, nil)
	t.dropUnreachable()
	return t
}

// replay returns a copy of base with the operations applied that an image covers, and with what is left of the others.
func replay(base *tree, ops []*op, image int, left map[*op]remains) *tree {
	t := base.clone()
	for _, o := range ops {
		if o.kind == opCreate {
			t.allocate(o) // a file's data can be durable before its name is
		}
		if o.coveredBy(image) {
			t.apply(o)
			continue
		}
		for _, part := range left[o].ops {
			t.apply(part)
		}
	}
	return t
}
