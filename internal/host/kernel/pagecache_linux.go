//go:build amd64 || arm64

package kernel

import (
	"math"
	"syscall"

	"lightcone/internal/host/launch"
	"lightcone/internal/host/simfs"
)

// pageCache is the copy of a mapped file that its mappings show. It is an anonymous file of the real kernel, so sharing,
// copy-on-write, holes and faults beyond the end behave as on Linux.
//
// A store to a mapping makes no system call. The simulated kernel finds it by comparing the copy with the file, whenever
// the file is read or synced, or the process ends.
type pageCache struct {
	fd      int
	mapping *simfs.Mapping
	regions int // how many map it
	size    int64
	view    uintptr // the address of the kernel's own mapping, or 0 before the first overwrite
}

// viewSize is the part of a file that the kernel overwrites without a system call.
const viewSize = 16 << 20

// cacheOf returns the page cache of a file, and creates it if necessary.
func cacheOf(f *simfs.File) (*pageCache, error) {
	if m := f.Mapping(); m != nil {
		return m.Memory.(*pageCache), nil
	}
	fd, errno := launch.MemoryFD("simulated file")
	if errno != 0 {
		return nil, realError("memfd_create", errno)
	}
	c := &pageCache{fd: int(fd)}
	c.mapping = f.Map(c)
	return c, nil
}

// WriteAt implements simfs.Memory.
func (c *pageCache) WriteAt(p []byte, off int64) {
	if c.overwrite(p, off) {
		return
	}
	for len(p) > 0 {
		n, err := syscall.Pwrite(c.fd, p, off)
		if err != nil {
			panic(realError("pwrite", err))
		}
		p = p[n:]
		off += int64(n)
		c.size = max(c.size, off)
	}
}

// overwrite writes through the kernel's own mapping, and reports whether it could.
func (c *pageCache) overwrite(p []byte, off int64) bool {
	if off+int64(len(p)) > min(c.size, viewSize) {
		return false
	}
	if c.view == 0 {
		view, err := direct(syscall.SYS_MMAP, 0, viewSize, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED, uintptr(c.fd), 0)
		if err != nil {
			return false
		}
		c.view = view
	}
	storeBytes(c.view+uintptr(off), uintptr(len(p)), p)
	return true
}

// Truncate implements simfs.Memory.
func (c *pageCache) Truncate(size int64) {
	if err := syscall.Ftruncate(c.fd, size); err != nil {
		panic(realError("ftruncate", err))
	}
	c.size = size
}

// release ends one region's use of the cache.
func (c *pageCache) release() {
	if c.regions--; c.regions > 0 {
		return
	}
	collect(c.mapping.File(), 0, math.MaxInt64)
	c.mapping.Close()
	if c.view != 0 {
		direct(syscall.SYS_MUNMAP, c.view, viewSize)
	}
	syscall.Close(c.fd)
}

// collectBuffer is only used by the host.
var collectBuffer [16 * blockSize]byte

// collect turns the stores to n bytes of a file, if it is mapped, into writes. It skips the pages that were never touched.
func collect(f *simfs.File, off, n int64) {
	if f.Mapping() == nil || off < 0 || n <= 0 {
		return
	}
	c := f.Mapping().Memory.(*pageCache)
	if !c.mapping.Writable {
		return
	}
	const seekData = 3
	end := off + min(n, f.Stat().Size-off)
	for off &^= blockSize - 1; off < end; {
		var err error
		if off, err = syscall.Seek(c.fd, off, seekData); err != nil || off >= end { // ENXIO means that only holes follow
			return
		}
		pages := (end - off + blockSize - 1) / blockSize
		read, err := syscall.Pread(c.fd, collectBuffer[:min(pages*blockSize, int64(len(collectBuffer)))], off)
		if err != nil {
			panic(realError("pread", err))
		}
		c.mapping.Stored(collectBuffer[:read], off)
		off += int64(read)
	}
}
