package simfs

import (
	"bytes"
	"io"
	"syscall"
)

// Values of whence that package syscall lacks.
const (
	seekData = 3
	seekHole = 4
)

// Read is read(2). At the end of the file it returns 0, nil.
func (f *File) Read(p []byte) (int, error) {
	n, err := f.ReadAt(p, f.pos)
	f.pos += int64(n)
	return n, err
}

// ReadAt is pread(2). A short read is not an error.
func (f *File) ReadAt(p []byte, off int64) (int, error) {
	switch {
	case off < 0:
		return 0, syscall.EINVAL
	case !f.readable():
		return 0, syscall.EBADF
	case off+int64(len(p)) < 0:
		return 0, syscall.EINVAL
	case f.node.isDir():
		return 0, syscall.EISDIR
	}
	n := f.node.content.readAt(p, off)
	if n > 0 {
		f.notify(Accessed)
	}
	return n, nil
}

// Write is write(2). It copies p. A write that crosses the limit of 16 TiB is short, and the next one fails with EFBIG.
func (f *File) Write(p []byte) (int, error) {
	off := f.writeOffset(f.pos)
	n, err := f.WriteAt(p, off)
	if n > 0 {
		f.pos = off + int64(n)
	}
	return n, err
}

// WriteAt is pwrite(2). It copies p. As on Linux, it ignores off if the file was opened with O_APPEND.
func (f *File) WriteAt(p []byte, off int64) (int, error) {
	switch {
	case off < 0:
		return 0, syscall.EINVAL
	case !f.writable():
		return 0, syscall.EBADF
	case off+int64(len(p)) < 0:
		return 0, syscall.EINVAL
	case len(p) == 0:
		return 0, nil
	}
	off = f.writeOffset(off)
	p = p[:max(0, min(int64(len(p)), maxFileSize-off))]
	if len(p) == 0 {
		return 0, syscall.EFBIG
	}
	p = p[:f.takeSpace(off, int64(len(p)))]
	if len(p) == 0 {
		return 0, syscall.ENOSPC
	}
	f.fs.do(op{kind: opWrite, ino: f.node.ino, off: off, data: bytes.Clone(p)})
	f.notify(Modified)
	return len(p), nil
}

func (f *File) writeOffset(off int64) int64 {
	if f.flags&syscall.O_APPEND != 0 {
		return f.node.content.size
	}
	return off
}

// takeSpace returns how many of the n bytes at off the disk has room for, and deducts that room.
func (f *File) takeSpace(off, n int64) int64 {
	fs := f.fs
	if f.checkSpace(off+n) == nil {
		return n
	}
	if fs.spare == noSpare {
		return 0
	}
	unit := fs.model.allocationUnit()
	owned := max(roundUp(max(f.node.content.size, f.usage.reserved), unit), roundDown(off, unit))
	end := min(off+n, owned+fs.spare)
	fs.spare -= max(roundUp(end, unit)-owned, 0)
	return max(end-off, 0)
}

// checkSpace returns an error unless the file can extend to the offset end.
func (f *File) checkSpace(end int64) error {
	if end > maxFileSize {
		return syscall.EFBIG
	}
	if f.fs.full && end > max(f.node.content.size, f.usage.reserved) {
		return syscall.ENOSPC
	}
	return nil
}

// Seek is lseek(2).
func (f *File) Seek(off int64, whence int) (int64, error) {
	if f.closed {
		return 0, syscall.EBADF
	}
	switch size := f.Stat().Size; whence {
	case io.SeekStart:
	case io.SeekCurrent:
		off += f.pos
	case io.SeekEnd:
		off += size
	case seekData, seekHole:
		if off < 0 || off >= size {
			return 0, syscall.ENXIO
		}
		var found bool
		if whence == seekHole {
			off = f.node.content.nextHole(off)
		} else if off, found = f.node.content.nextData(off); !found {
			return 0, syscall.ENXIO
		}
	default:
		return 0, syscall.EINVAL
	}
	if off < 0 {
		return 0, syscall.EINVAL
	}
	f.pos = off
	return off, nil
}

// Truncate is ftruncate(2).
func (f *File) Truncate(size int64) error {
	switch {
	case f.closed:
		return syscall.EBADF
	case size < 0 || !f.writable():
		return syscall.EINVAL
	}
	err := f.checkSpace(size)
	if err == nil {
		f.resize(size)
		f.notify(Modified)
	}
	return err
}

func (f *File) resize(size int64) {
	old := f.node.content.size
	if size <= old {
		f.usage.reserved = 0
	}
	if size != old {
		f.fs.do(op{kind: opTruncate, ino: f.node.ino, off: size})
	} else if f.node.modTime != f.fs.now {
		f.fs.do(op{kind: opTouch, ino: f.node.ino, time: f.fs.now})
	}
}

// Allocate is fallocate(2), with FALLOC_FL_KEEP_SIZE if keepSize is set. Writes below off+n then succeed on a full disk.
func (f *File) Allocate(off, n int64, keepSize bool) error {
	switch {
	case !f.closed && (off < 0 || n <= 0):
		return syscall.EINVAL
	case !f.writable():
		return syscall.EBADF
	case n > maxFileSize-off:
		return syscall.EFBIG
	}
	end := off + n
	if err := f.checkSpace(end); err != nil {
		return err
	}
	f.usage.reserved = max(f.usage.reserved, end)
	if !keepSize && end > f.node.content.size {
		f.resize(end)
	}
	f.notify(Modified)
	return nil
}

// Chmod is fchmod(2).
func (f *File) Chmod(perm uint32) {
	if !f.closed {
		f.fs.do(op{kind: opChmod, ino: f.node.ino, mode: perm})
		f.notify(AttributesChanged)
	}
}

// Stat is fstat(2).
func (f *File) Stat() Info { return f.node.info() }
