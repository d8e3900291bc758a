package simfs

import "bytes"

// Memory is a copy of a file that a program can read and change without system calls.
type Memory interface {
	WriteAt(p []byte, off int64)
	Truncate(size int64)
}

// Mapping keeps a file and its Memory equal. Writes and truncations reach the memory at once. Stores to the memory reach
// the file only through [Mapping.Stored].
type Mapping struct {
	Memory   Memory
	Writable bool  // the program may have stored to the memory
	file     *File // keeps the inode alive
}

// Map copies the file to an empty Memory. The file must not have a mapping already.
func (f *File) Map(memory Memory) *Mapping {
	c := &f.node.content
	memory.Truncate(c.size)
	for _, i := range c.stored() {
		memory.WriteAt(c.pages[i].data, i*pageSize)
	}
	f.usage.mapping = &Mapping{Memory: memory, file: f.fs.open(f.node, f.at, f.flags)}
	return f.usage.mapping
}

// Mapping returns the mapping of the file's inode, or nil.
func (f *File) Mapping() *Mapping { return f.usage.mapping }

// File returns the mapped file.
func (m *Mapping) File() *File { return m.file }

// Close ends the mapping.
func (m *Mapping) Close() {
	m.file.usage.mapping = nil
	m.file.Close()
}

// Stored takes the current contents of part of the memory, and logs what has changed in each page as an unsynced write.
// off is a multiple of the page size.
func (m *Mapping) Stored(memory []byte, off int64) {
	var buffer [pageSize]byte
	for ; len(memory) > 0; off += pageSize {
		now := memory[:min(len(memory), pageSize)]
		memory = memory[len(now):]
		n := m.file.node.content.readAt(buffer[:len(now)], off)
		if bytes.Equal(buffer[:n], now[:n]) {
			continue
		}
		first, last := 0, n-1
		for buffer[first] == now[first] {
			first++
		}
		for buffer[last] == now[last] {
			last--
		}
		m.file.overwrite(bytes.Clone(now[first:last+1]), off+int64(first))
	}
}

// mirror repeats a change to a mapped file in its memory.
func (fs *FS) mirror(o *op) {
	u := fs.usage[o.ino]
	if u == nil || u.mapping == nil {
		return
	}
	switch o.kind {
	case opWrite:
		u.mapping.Memory.WriteAt(o.data, o.off)
	case opTruncate:
		u.mapping.Memory.Truncate(o.off)
	}
}
