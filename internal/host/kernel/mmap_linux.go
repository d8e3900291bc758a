//go:build amd64 || arm64

package kernel

import (
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"syscall"

	"lightcone/internal/host/simfs"
)

// addressSpace tracks the memory that the nodes have mapped. The real kernel provides that memory, and the simulated one
// keeps the nodes' calls away from the rest of the worker's.
type addressSpace struct {
	regions []region // in the order of their creation
	next    uintptr  // where to put the next one, counted from mappingBase
}

// region is a mapping, or what is left of one.
type region struct {
	start, end uintptr

	// The remaining fields are zero for anonymous memory.
	owner    *process
	cache    *pageCache
	opened   *simfs.File // the open file that was mapped, which may be closed by now
	off      int64       // in the file
	shared   bool
	readOnly bool // the file was not opened for writing
}

// Mappings get the same addresses in every run, so that a program may order or hash by address. The Go heap and the
// race detector use other ranges.
const (
	mappingBase  = 0x5000_0000_0000
	mappingSpace = 1 << 42
)

// The flags that package syscall lacks.
const (
	mapFixedNoReplace = 0x100000
	mremapMayMove     = 1
	mremapFixed       = 2
)

func realError(call string, err error) error {
	return fmt.Errorf("the real kernel cannot provide a mapping: %w", os.NewSyscallError(call, err))
}

// direct makes a system call on the real kernel.
func direct(number uintptr, args ...uintptr) (uintptr, error) {
	var a [6]uintptr
	copy(a[:], args)
	result, _, errno := syscall.Syscall6(number, a[0], a[1], a[2], a[3], a[4], a[5])
	if errno != 0 {
		return 0, errno
	}
	return result, nil
}

func wholePages(size uintptr) uintptr {
	page := uintptr(os.Getpagesize())
	return (size + page - 1) &^ (page - 1)
}

// memoryCall serves a system call on mapped memory.
func (p *process) memoryCall(c *call) (int, error) {
	a := c.arg
	space := &p.m.memory
	start, end := a[0], a[0]+wholePages(a[1])
	switch c.number {
	case syscall.SYS_MMAP:
		return p.mmap(c)
	case syscall.SYS_MLOCK, syscall.SYS_MUNLOCK, syscall.SYS_MLOCKALL, syscall.SYS_MUNLOCKALL:
		return 0, nil
	}
	if start != wholePages(start) || end < start {
		return 0, syscall.EINVAL
	}
	switch {
	case c.number == syscall.SYS_MUNMAP:
		if start == end {
			return 0, syscall.EINVAL
		}
		space.unmap(start, end)
		return 0, nil
	case c.number == syscall.SYS_MREMAP:
		return space.remap(start, end, wholePages(a[2]), a[3])
	case c.number == syscall.SYS_MADVISE && !space.covers(start, end):
		return 0, nil // advice on the Go heap
	case !space.covers(start, end):
		return 0, syscall.ENOMEM
	}
	switch c.number {
	case syscall.SYS_MSYNC:
		return 0, p.msync(c, start, end)
	case syscall.SYS_MPROTECT:
		return 0, space.protect(start, end, a[2])
	case syscall.SYS_MINCORE:
		pages := (end - start) / uintptr(os.Getpagesize())
		storeBytes(a[2], pages, slices.Repeat([]byte{1}, int(pages)))
	case syscall.SYS_MADVISE:
		if a[2] == syscall.MADV_DONTNEED { // other advice is ignored
			_, err := direct(c.number, start, end-start, a[2])
			return 0, err
		}
	}
	return 0, nil
}

func (p *process) mmap(c *call) (int, error) {
	space := &p.m.memory
	addr := c.arg[0]
	size := wholePages(c.arg[1])
	protection := c.arg[2]
	flags := c.arg[3]
	off := c.arg[5]
	sharing := flags & (syscall.MAP_SHARED | syscall.MAP_PRIVATE)
	if size == 0 || sharing == 0 || off != wholePages(off) {
		return 0, syscall.EINVAL
	}
	realFlags := sharing | syscall.MAP_NORESERVE
	switch {
	case flags&mapFixedNoReplace != 0, flags&syscall.MAP_FIXED != 0 && !space.covers(addr, addr+size):
		return 0, errors.New("mmap at a fixed address is simulated only within an earlier mapping")
	case flags&syscall.MAP_FIXED != 0:
		realFlags |= syscall.MAP_FIXED
	default:
		addr = space.place(size)
	}
	var r region
	fd := -1
	if flags&syscall.MAP_ANON == 0 {
		f, err := p.mappable(c)
		if err != nil {
			return 0, err
		}
		if f != nil {
			if r, err = p.fileRegion(f, protection, sharing&syscall.MAP_SHARED != 0); err != nil {
				return 0, err
			}
			r.off = int64(off)
			fd = r.cache.fd
		}
	}
	if fd < 0 {
		realFlags |= syscall.MAP_ANON
	}
	addr, err := direct(syscall.SYS_MMAP, addr, size, protection, realFlags, uintptr(fd), off)
	if err != nil {
		r.release()
		return 0, err
	}
	space.forget(addr, addr+size)
	r.start = addr
	r.end = addr + size
	space.regions = append(space.regions, r)
	return int(addr), nil
}

// mappable returns the file that a call of mmap names. It returns nil for /dev/zero, which gives anonymous memory.
func (p *process) mappable(c *call) (*simfs.File, error) {
	opened, err := p.descriptor(c.g, int(int32(c.arg[4])))
	if err != nil {
		return nil, err
	}
	if d, ok := opened.(*device); ok && d.name == "zero" {
		return nil, nil
	}
	if f, ok := opened.(*simfs.File); ok && f.Stat().Mode&syscall.S_IFMT == syscall.S_IFREG {
		return f, nil
	}
	return nil, syscall.ENODEV
}

// fileRegion returns a region of a file, without its place.
func (p *process) fileRegion(f *simfs.File, protection uintptr, shared bool) (region, error) {
	access := f.Flags() & syscall.O_ACCMODE
	writes := shared && protection&syscall.PROT_WRITE != 0
	if access == syscall.O_WRONLY || writes && access != syscall.O_RDWR {
		return region{}, syscall.EACCES
	}
	cache, err := cacheOf(f)
	if err != nil {
		return region{}, err
	}
	cache.regions++
	cache.mapping.Writable = cache.mapping.Writable || writes
	return region{owner: p, cache: cache, opened: f, shared: shared, readOnly: access != syscall.O_RDWR}, nil
}

func (r region) release() {
	if r.cache != nil {
		r.cache.release()
	}
}

// part returns the part of a region that lies in a range. It is empty if start is not below end.
func (r region) part(start, end uintptr) region {
	start = max(start, r.start)
	r.off += int64(start - r.start)
	r.start = start
	r.end = min(end, r.end)
	return r
}

// within returns the parts of all regions that lie in a range.
func (s *addressSpace) within(start, end uintptr) (parts []region) {
	for _, r := range s.regions {
		if r = r.part(start, end); r.start < r.end {
			parts = append(parts, r)
		}
	}
	return parts
}

// covers reports whether the nodes have mapped all of a range.
func (s *addressSpace) covers(start, end uintptr) bool {
	missing := end - start
	for _, r := range s.within(start, end) {
		missing -= r.end - r.start
	}
	return missing == 0
}

// place returns an address for a new mapping. It is only a hint: if it is taken, the real kernel picks another.
func (s *addressSpace) place(size uintptr) uintptr {
	const gap = 1 << 16 // so that an access beyond the end faults
	addr := mappingBase + s.next
	s.next = (s.next + size + 2*gap - 1) &^ (gap - 1) % mappingSpace
	return addr
}

// forget removes a range from the regions.
func (s *addressSpace) forget(start, end uintptr) {
	var kept []region
	for _, r := range s.regions {
		for _, rest := range []region{r.part(0, start), r.part(end, math.MaxUint64)} {
			if rest.start >= rest.end {
				continue
			}
			kept = append(kept, rest)
			if rest.cache != nil {
				rest.cache.regions++
			}
		}
		r.release()
	}
	s.regions = kept
}

func (s *addressSpace) unmap(start, end uintptr) {
	for _, r := range s.within(start, end) {
		direct(syscall.SYS_MUNMAP, r.start, r.end-r.start) // it cannot fail on an aligned range
	}
	s.forget(start, end)
}

// remap is mremap(2). A mapping that grows always moves, which exposes pointers into the old one.
func (s *addressSpace) remap(start, end, size, flags uintptr) (int, error) {
	parts := s.within(start, end)
	switch {
	case flags&^mremapMayMove != 0:
		return 0, errors.New("mremap is simulated only with the flag MREMAP_MAYMOVE, or none")
	case size == 0:
		return 0, syscall.EINVAL
	case len(parts) != 1 || !s.covers(start, end):
		return 0, syscall.EFAULT
	case size <= end-start:
		s.unmap(start+size, end)
		return int(start), nil
	case flags == 0:
		return 0, syscall.ENOMEM
	}
	const reserve = syscall.MAP_PRIVATE | syscall.MAP_ANON | syscall.MAP_NORESERVE
	addr, err := direct(syscall.SYS_MMAP, s.place(size), size, syscall.PROT_NONE, reserve, math.MaxUint64)
	if err != nil {
		return 0, err
	}
	if _, err := direct(syscall.SYS_MREMAP, start, end-start, size, mremapMayMove|mremapFixed, addr); err != nil {
		direct(syscall.SYS_MUNMAP, addr, size)
		return 0, err
	}
	moved := parts[0]
	moved.start = addr
	moved.end = addr + size
	if moved.cache != nil {
		moved.cache.regions++
	}
	s.forget(start, end)
	s.regions = append(s.regions, moved)
	return int(addr), nil
}

// protect is mprotect(2).
func (s *addressSpace) protect(start, end, protection uintptr) error {
	for _, r := range s.within(start, end) {
		if !r.shared || protection&syscall.PROT_WRITE == 0 {
			continue
		}
		if r.readOnly {
			return syscall.EACCES
		}
		r.cache.mapping.Writable = true
	}
	_, err := direct(syscall.SYS_MPROTECT, start, end-start, protection)
	return err
}

// msync is msync(2). Without MS_SYNC it does nothing, as on Linux.
func (p *process) msync(c *call, start, end uintptr) error {
	const both = syscall.MS_SYNC | syscall.MS_ASYNC
	flags := c.arg[2]
	if flags&both == both || flags&^(both|syscall.MS_INVALIDATE) != 0 {
		return syscall.EINVAL
	}
	var started bool
	var err error
	for _, r := range p.m.memory.within(start, end) {
		f := r.syncedFile(p)
		if f == nil || flags&syscall.MS_SYNC == 0 {
			continue
		}
		size := int64(r.end - r.start)
		collect(f, r.off, size)
		// A mapping and its descriptor are one open file, which reports an error once.
		if err = p.syncError(r.opened); err != nil {
			break
		}
		p.start(f.SyncRange(r.off, size))
		started = true
	}
	if started { // the caller waits only for the last sync, because each wait wakes it
		c.blocked = !p.sync(c.g, nil)
	}
	return err
}

// syncedFile returns the file that a process's stores to the region reach, or nil.
func (r region) syncedFile(p *process) *simfs.File {
	if r.owner != p || !r.shared || r.readOnly {
		return nil
	}
	return r.cache.mapping.File()
}

// collectAll turns all of the process's stores to files into writes.
func (p *process) collectAll() {
	for _, r := range p.m.memory.regions {
		if f := r.syncedFile(p); f != nil {
			collect(f, 0, math.MaxInt64)
		}
	}
}

// unmapFiles removes the mapped files of a process that has ended. Anonymous memory stays, because an allocator in a
// package variable may still hand it to other nodes.
func (p *process) unmapFiles() {
	for _, r := range p.m.memory.regions {
		if r.owner == p {
			p.m.memory.unmap(r.start, r.end)
		}
	}
}
