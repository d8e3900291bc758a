package simfs

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"syscall"
)

// Loss is something unsynced that did not survive a crash.
type Loss struct {
	Path string
	Text string // such as "lost 48 unsynced bytes of /data/wal"
}

// damage sums up what a crash did to the contents of one file.
type damage struct {
	lost       int    // bytes
	torn       bool   // a write survived in part
	gap        bool   // data survived although earlier data did not
	truncation bool   // a change of size was undone
	filler     string // what the file holds in place of appended data, or ""
}

// losses describes the operations that a crash dropped or shortened: directory operations first, and then each file's
// contents. It leaves out changes to attributes, and files that exist in neither tree.
func (c *powerFailure) losses(ops []*op, before, after *tree) []Loss {
	var list []Loss
	add := func(path, format string, args ...any) { list = append(list, Loss{path, fmt.Sprintf(format, args...)}) }
	files := map[uint64]damage{}
	for ino, n := range before.inodes {
		if len(n.unwritten) > 0 {
			files[ino] = damage{}
		}
	}
	for _, o := range ops {
		switch d := files[o.ino]; {
		case o.coveredBy(c.image), o.failed:
		case !before.exists(o.ino) && !after.exists(o.ino):
		case o.kind == opWrite:
			d.addWrite(o, c.left[o])
			files[o.ino] = d
		case c.survives(o):
		case o.kind == opTruncate:
			d.truncation = true
			files[o.ino] = d
		case o.kind == opCreate && o.mode&syscall.S_IFMT == syscall.S_IFDIR:
			add(before.path(o.to), "undid the creation of the directory %s", before.path(o.to))
		case o.kind == opCreate:
			add(before.path(o.to), "undid the creation of %s", before.path(o.to))
		case o.kind == opLink:
			add(before.path(o.to), "undid the creation of the link %s", before.path(o.to))
		case o.kind == opRename:
			add(before.path(o.to), "undid the rename of %s to %s", before.path(o.from), before.path(o.to))
		case o.kind == opRemove:
			add(before.path(o.from), "undid the removal of %s", before.path(o.from))
		}
	}
	for _, ino := range slices.Sorted(maps.Keys(files)) {
		if !after.exists(ino) {
			continue
		}
		d := files[ino]
		path := after.path(after.inodes[ino].at)
		if n := before.inodes[ino]; n != nil && len(n.unwritten) > 0 {
			add(path, "lost the data of %s whose sync had failed", path)
		}
		if d.truncation {
			add(path, "undid a change to the size of %s", path)
		}
		unit := "bytes"
		if d.lost == 1 {
			unit = "byte"
		}
		switch {
		case d.filler != "":
			add(path, "lost %d unsynced %s of %s, leaving %s", d.lost, unit, path, d.filler)
		case d.gap:
			add(path, "lost %d unsynced %s of %s, but kept later ones", d.lost, unit, path)
		case d.torn:
			add(path, "lost %d unsynced %s of %s, tearing a write", d.lost, unit, path)
		case d.lost > 0:
			add(path, "lost %d unsynced %s of %s", d.lost, unit, path)
		}
	}
	return list
}

// addWrite accounts for a write and for what is left of it.
func (d *damage) addWrite(write *op, left remains) {
	d.gap = d.gap || left.gap || left.bytes > 0 && d.lost > 0
	d.torn = d.torn || left.bytes > 0 && left.bytes < len(write.data)
	d.filler = cmp.Or(d.filler, left.filler)
	d.lost += len(write.data) - left.bytes
}

// exists reports whether an inode has a name.
func (t *tree) exists(ino uint64) bool {
	n := t.inode(ino)
	return n != nil && n.links > 0
}
