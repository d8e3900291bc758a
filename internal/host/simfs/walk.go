package simfs

import (
	"maps"
	"slices"
)

// Walk calls visit for every name in the snapshot, in order, with its absolute path.
func (s *Snapshot) Walk(visit func(path string, n *SavedInode)) {
	inodes := map[uint64]*SavedInode{}
	for i := range s.Inodes {
		inodes[s.Inodes[i].Ino] = &s.Inodes[i]
	}
	var walk func(path string, dir *SavedInode)
	walk = func(path string, dir *SavedInode) {
		for _, name := range slices.Sorted(maps.Keys(dir.Entries)) {
			if n := inodes[dir.Entries[name]]; n != nil {
				visit(path+"/"+name, n)
				walk(path+"/"+name, n)
			}
		}
	}
	walk("", inodes[rootIno])
}

// Bytes returns a copy of a file's contents, up to a limit.
func (n *SavedInode) Bytes(limit int64) []byte {
	data := make([]byte, min(n.Size, limit))
	for i, page := range n.Pages {
		if offset := i * pageSize; offset < int64(len(data)) {
			copy(data[offset:], page)
		}
	}
	return data
}
