package simfs

import (
	"maps"
	"slices"
)

// Sync is fsync(2). It returns an image even if there is nothing to write, as Linux flushes the disk's cache anyway. A
// sync therefore takes the same time under every model, and a failure can be rerun under another one.
func (f *File) Sync() *Image {
	return f.fs.perform(Change{Kind: syncFile, Ino: f.node.ino, Label: "fsync " + f.Path()})
}

// SyncRange is like Sync, but may leave out writes to pages outside the n bytes at off, as msync(2) does.
func (f *File) SyncRange(off, n int64) *Image {
	return f.fs.perform(Change{Kind: syncRange, Ino: f.node.ino, Label: "fsync " + f.Path(), Off: off, Length: n})
}

func (fs *FS) syncFile(ino uint64, label string) *Image {
	h := fs.journal.history(ino)
	todo := h.pending
	h.pending = nil
	return fs.sync(ino, label, todo)
}

func (fs *FS) syncRange(ino uint64, label string, off, n int64) *Image {
	h := fs.journal.history(ino)
	h.pending = slices.DeleteFunc(h.pending, func(o *op) bool { return o.image != 0 })
	if slices.ContainsFunc(h.pending, func(o *op) bool { return o.kind != opWrite || o.grows() }) {
		return fs.syncFile(ino, label)
	}
	start := roundDown(off, pageSize)
	end := roundUp(off+n, pageSize)
	var inside, outside []*op
	for _, o := range slices.Backward(h.pending) {
		if o.end() <= start || o.off >= end {
			outside = append(outside, o)
			continue
		}
		// A write becomes durable as a whole, and so must the earlier writes to its pages.
		inside = append(inside, o)
		start = min(start, roundDown(o.off, pageSize))
		end = max(end, roundUp(o.end(), pageSize))
	}
	slices.Reverse(outside)
	h.pending = outside
	return fs.sync(ino, label, inside)
}

// sync returns an image that covers the operations in todo, and whatever else the model syncs along with a file.
func (fs *FS) sync(ino uint64, label string, todo []*op) *Image {
	j := &fs.journal
	if fs.model.syncsCreation() {
		todo = append(todo, j.history(ino).created)
	}
	j.cover(append(todo, j.lastJournaled))
	return fs.image(label)
}

// SyncAll is sync(2).
func (fs *FS) SyncAll() *Image { return fs.perform(Change{Kind: syncAll, Label: "sync"}) }

func (fs *FS) syncAll(label string) *Image {
	j := &fs.journal
	j.cover(slices.Clone(j.ops[j.allSynced:]))
	j.allSynced = len(j.ops)
	return fs.image(label)
}

func (fs *FS) image(label string) *Image {
	j := &fs.journal
	j.syncs++
	return &Image{label: label, owner: fs.identity, number: j.syncs, base: fs.base, ops: slices.Clip(j.ops)}
}

// Dirty reports whether a sync of the file has data to write.
func (f *File) Dirty() bool {
	return slices.ContainsFunc(f.fs.journal.history(f.node.ino).pending, (*op).isDirty)
}

// FailWriteback does what ext4 does when it cannot write a file's dirty pages (Rebello et al., ATC 2020). It marks them
// clean and keeps them in the page cache, so reads see the new data and the next sync succeeds without writing it. A
// page reaches the disk only if it is written again. The file's new size does reach the disk.
func (f *File) FailWriteback(err error) {
	f.fs.perform(Change{Kind: failWriteback, Ino: f.node.ino})
	f.node.syncError = err
	f.node.syncErrors++
}

func (fs *FS) failWriteback(n *inode) {
	if n.unwritten == nil {
		n.unwritten = map[int64]bool{}
	}
	for _, o := range fs.journal.history(n.ino).pending {
		if !o.isDirty() {
			continue
		}
		o.failed = true
		for page := roundDown(o.off, pageSize); page < min(o.end(), n.content.size); page += pageSize {
			n.unwritten[page] = true
		}
	}
}

// SyncError returns the error that a sync of the file must report, or nil. As on Linux since 4.13, each File that was
// open when the writeback failed reports the error once.
func (f *File) SyncError() error {
	if f.syncErrors == f.node.syncErrors {
		return nil
	}
	f.syncErrors = f.node.syncErrors
	return f.node.syncError
}

// redirty accounts for a change to a file that has unwritten pages. A write makes its pages dirty as a whole.
func (fs *FS) redirty(n *inode, o *op) {
	switch o.kind {
	case opTruncate:
		maps.DeleteFunc(n.unwritten, func(page int64, _ bool) bool { return page >= o.off })
	case opWrite:
		for page := roundDown(o.off, pageSize); page < o.end(); page += pageSize {
			if n.unwritten[page] {
				delete(n.unwritten, page)
				data := make([]byte, pageSize)
				data = data[:n.content.readAt(data, page)]
				fs.record(&op{kind: opWrite, ino: n.ino, time: o.time, off: page, data: data, size: o.size})
			}
		}
	}
}
