package simfs

import (
	"fmt"
	"syscall"
)

// Loss is something unsynced that did not survive a crash.
type Loss struct {
	Path string
	Text string // such as "lost 48 unsynced bytes of /data/wal"
}

// damage sums up what a crash did to the contents of one file.
type damage struct {
	lost       int  // bytes
	torn       bool // a write survived in part
	gap        bool // a write survived although an earlier one did not
	truncation bool // a change of size was undone
}

// losses describes the operations that a crash dropped or shortened: directory operations first, and then each file's
// contents. kept is parallel to ops. It leaves out changes to attributes, and files that exist in neither tree.
func losses(ops, kept []*op, before, after *tree) []Loss {
	var list []Loss
	add := func(path, format string, args ...any) { list = append(list, Loss{path, fmt.Sprintf(format, args...)}) }
	files := make([]damage, len(before.inodes))
	for i, o := range ops {
		switch k := kept[i]; {
		case !before.exists(o.ino) && !after.exists(o.ino):
		case o.kind == opWrite:
			files[o.ino].addWrite(o, k)
		case k != nil:
		case o.kind == opTruncate:
			files[o.ino].truncation = true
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
	for ino, d := range files {
		if !after.exists(uint64(ino)) {
			continue
		}
		path := after.path(after.inodes[ino].at)
		if d.truncation {
			add(path, "undid a change to the size of %s", path)
		}
		unit := "bytes"
		if d.lost == 1 {
			unit = "byte"
		}
		switch {
		case d.torn:
			add(path, "lost %d unsynced %s of %s, tearing a write", d.lost, unit, path)
		case d.gap:
			add(path, "lost %d unsynced %s of %s, but kept a later write", d.lost, unit, path)
		case d.lost > 0:
			add(path, "lost %d unsynced %s of %s", d.lost, unit, path)
		}
	}
	return list
}

// addWrite accounts for a write and for what is left of it, which may be nil.
func (d *damage) addWrite(write, kept *op) {
	switch {
	case kept == nil:
		d.lost += len(write.data)
	case len(kept.data) < len(write.data):
		d.lost, d.torn = d.lost+len(write.data)-len(kept.data), true
	case d.lost > 0:
		d.gap = true
	}
}

// exists reports whether an inode has a name.
func (t *tree) exists(ino uint64) bool {
	n := t.inode(ino)
	return n != nil && n.links > 0
}
