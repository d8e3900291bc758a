package simfs

import (
	"maps"
	"slices"
)

// The journal may exceed the size of the live data by this many bytes. A checkpoint takes time in proportion to the
// live data, so it then takes a constant time for each byte that was logged.
const (
	syncedSlack   = 256 << 10
	unsyncedSlack = 4 << 20
)

// overhead is roughly the memory of an operation or an inode, without its data.
const overhead = 256

func (o *op) cost() int64 { return overhead + int64(len(o.data)) }

// exceeds reports whether a part of the journal takes more memory than the live data and some slack.
func (fs *FS) exceeds(cost, slack int64) bool {
	if cost <= fs.liveCost+slack {
		return false
	}
	fs.liveCost = 0
	for _, n := range fs.tree.inodes {
		if n.links > 0 {
			fs.liveCost += overhead + min(n.content.size, int64(len(n.content.pages))*pageSize)
		}
	}
	// Measuring takes time too, so the next measurement must be far away.
	if cost > fs.liveCost+slack {
		return true
	}
	fs.liveCost += fs.liveCost / 4
	return false
}

// WriteBack returns an image that covers everything if the unsynced changes take too much memory, and nil otherwise.
// It stands for Linux's background writeback, and keeps the journal of a program that never syncs from growing.
func (fs *FS) WriteBack() *Image {
	if !fs.exceeds(fs.journal.unsyncedCost/2, unsyncedSlack) {
		return nil
	}
	return fs.perform(Change{Kind: syncAll, Label: "background writeback"})
}

// Settle promises that Crash will not be called with an earlier image of fs than this one, which may be nil. The file
// system can then forget how the image came about. Earlier images stay valid as backups.
func (fs *FS) Settle(durable *Image) {
	if durable != nil && durable.owner == fs.identity && durable.number > fs.settled {
		fs.settled = durable.number
		if fs.exceeds(fs.journal.syncedCost, syncedSlack) {
			fs.checkpoint()
		}
	}
}

// checkpoint moves the settled operations from the journal into the base.
func (fs *FS) checkpoint() {
	j := &fs.journal
	isSettled := func(o *op) bool { return o == nil || o.coveredBy(fs.settled) }
	fs.base = replay(fs.base, j.ops, fs.settled, nil)
	var rest []*op
	used := map[uint64]bool{}
	for _, o := range j.ops {
		if isSettled(o) {
			o.needs = nil
			j.syncedCost -= o.cost()
			continue
		}
		rest = append(rest, o)
		used[o.ino] = true
		used[o.from.dir] = true
		used[o.to.dir] = true
	}
	j.ops = rest
	j.allSynced = 0
	for ino, h := range j.histories {
		h.pending = slices.DeleteFunc(h.pending, isSettled)
		maps.DeleteFunc(h.byName, func(_ string, o *op) bool { return isSettled(o) })
		if !used[ino] && !h.emptied {
			delete(j.histories, ino)
		}
	}
	fs.base.prune(used)
	for ino, u := range fs.usage {
		used[ino] = used[ino] || u.opens > 0
	}
	fs.tree.prune(used)
}

// prune forgets the inodes that have no name, except for those that are used and the directories that they were in.
func (t *tree) prune(used map[uint64]bool) {
	keep := map[uint64]bool{}
	for ino, isUsed := range used {
		for n := t.inodes[ino]; isUsed && n != nil && n.links == 0 && !keep[n.ino]; n = t.inodes[n.at.dir] {
			keep[n.ino] = true
		}
	}
	maps.DeleteFunc(t.inodes, func(ino uint64, n *inode) bool { return n.links == 0 && !keep[ino] })
}
