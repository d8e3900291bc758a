//go:build amd64 || arm64

package kernel

import (
	"encoding/binary"
	"io"
	"math"
	"syscall"

	"lightcone/internal/host/simfs"
)

// Constants that package syscall does not export.
const (
	atCWD        = -100
	atNoFollow   = 0x100
	atRemoveDir  = 0x200
	atEmptyPath  = 0x1000
	keepSize     = 0x1 // FALLOC_FL_KEEP_SIZE
	punchHole    = 0x2
	zeroRange    = 0x10
	noReplace    = 1 // RENAME_NOREPLACE
	omitTime     = 1<<30 - 2
	currentTime  = 1<<30 - 1
	sysFaccessat = 439 // faccessat2
	sysFchmodat  = 452 // fchmodat2
)

// pathCall serves a system call that names a file.
func (p *process) pathCall(c *call) (int, error) {
	fs, a := p.node.fs, c.arg
	switch c.number {
	case syscall.SYS_OPENAT:
		return p.open(p.dir(a[0]), loadString(a[1]), int(a[2]), uint32(a[3]))
	case sysFstatat:
		info, err := p.stat(a[0], a[1], a[3])
		if err == nil {
			p.storeStat(a[2], info)
		}
		return 0, err
	case sysStatx:
		info, err := p.stat(a[0], a[1], a[2])
		if err == nil {
			p.storeStatx(a[4], info)
		}
		return 0, err
	case syscall.SYS_STATFS:
		_, err := fs.Stat(p.cwd, loadString(a[0]), true)
		if err == nil {
			p.storeStatfs(a[1])
		}
		return 0, err
	case syscall.SYS_FACCESSAT, sysFaccessat:
		const executable = 1
		var flags uintptr
		if c.number == sysFaccessat {
			flags = a[3]
		}
		info, err := p.stat(a[0], a[1], flags)
		if err == nil && a[2]&executable != 0 && info.Mode&syscall.S_IFMT != syscall.S_IFDIR && info.Mode&0o111 == 0 {
			return 0, syscall.EACCES // the only permission that root needs
		}
		if err == nil && !fs.Permits(info.Mode, uint32(a[2])) {
			return 0, syscall.EACCES
		}
		return 0, err
	case syscall.SYS_FCHOWNAT:
		_, err := p.stat(a[0], a[1], a[4])
		return 0, err
	case syscall.SYS_GETXATTR, syscall.SYS_SETXATTR, syscall.SYS_LISTXATTR, syscall.SYS_REMOVEXATTR,
		syscall.SYS_LGETXATTR, syscall.SYS_LSETXATTR, syscall.SYS_LLISTXATTR, syscall.SYS_LREMOVEXATTR:
		return 0, syscall.ENOTSUP
	case syscall.SYS_MKDIRAT:
		return 0, fs.Mkdir(p.dir(a[0]), loadString(a[1]), p.masked(uint32(a[2])))
	case syscall.SYS_UNLINKAT:
		if a[2]&atRemoveDir != 0 {
			return 0, fs.Rmdir(p.dir(a[0]), loadString(a[1]))
		}
		p.enters(NameChanged)
		return 0, fs.Unlink(p.dir(a[0]), loadString(a[1]))
	case sysRenameat2:
		if a[4]&^noReplace != 0 {
			return 0, syscall.EINVAL
		}
		if _, err := p.stat(a[0], a[1], atNoFollow); err != nil {
			return 0, err
		}
		if _, err := p.stat(a[2], a[3], atNoFollow); err == nil && a[4] == noReplace {
			return 0, syscall.EEXIST
		}
		fallthrough
	case syscall.SYS_RENAMEAT:
		p.enters(NameChanged)
		p.collectAll() // ext4 writes a file's dirty pages before it replaces another
		return 0, fs.Rename(p.dir(a[0]), loadString(a[1]), p.dir(a[2]), loadString(a[3]))
	case syscall.SYS_LINKAT:
		return 0, fs.Link(p.dir(a[0]), loadString(a[1]), p.dir(a[2]), loadString(a[3]))
	case syscall.SYS_SYMLINKAT:
		return 0, fs.Symlink(loadString(a[0]), p.dir(a[1]), loadString(a[2]))
	case syscall.SYS_READLINKAT:
		target, err := fs.Readlink(p.dir(a[0]), loadString(a[1]))
		return storeBytes(a[2], a[3], []byte(target)), err
	case syscall.SYS_FCHMODAT, sysFchmodat:
		if c.number == sysFchmodat && a[3]&atNoFollow != 0 {
			if _, err := fs.Readlink(p.dir(a[0]), loadString(a[1])); err == nil {
				return 0, syscall.EOPNOTSUPP // a symbolic link has no mode of its own
			}
		}
		return 0, fs.Chmod(p.dir(a[0]), loadString(a[1]), uint32(a[2]))
	case syscall.SYS_UTIMENSAT:
		return 0, p.setTimes(a[0], a[1], a[2], a[3])
	case syscall.SYS_TRUNCATE:
		f, err := fs.Open(p.cwd, loadString(a[0]), syscall.O_WRONLY, 0)
		if err != nil {
			return 0, err
		}
		defer f.Close()
		return 0, f.Truncate(int64(a[1]))
	case syscall.SYS_CHDIR:
		return 0, p.chdir(p.cwd, loadString(a[0]))
	case syscall.SYS_GETCWD:
		if p.cwd.Stat().Links == 0 {
			return 0, syscall.ENOENT
		}
		path := []byte(p.cwd.Path() + "\x00")
		if len(path) > int(a[1]) {
			return 0, syscall.ERANGE
		}
		return storeBytes(a[0], a[1], path), nil
	case syscall.SYS_SYNC:
		p.collectAll()
		c.blocked = !p.sync(c.g, fs.SyncAll())
		return 0, nil
	}
	return 0, errUnknown
}

// open is openat(2).
func (p *process) open(dir *simfs.File, path string, flags int, perm uint32) (int, error) {
	f, err := p.node.fs.Open(dir, path, flags, p.masked(perm))
	if err != nil {
		return 0, err
	}
	var opened any = f
	if name := f.Device(); name != "" {
		opened = &device{name, f.Stat(), flags}
		f.Close()
	}
	fd := p.install(opened)
	p.setInherited(fd, flags&syscall.O_CLOEXEC == 0)
	return fd, nil
}

// stat is fstatat(2).
func (p *process) stat(dir, path, flags uintptr) (simfs.Info, error) {
	name := loadString(path)
	if f := p.dir(dir); f != nil && name == "" && flags&atEmptyPath != 0 {
		return f.Stat(), nil
	}
	return p.node.fs.Stat(p.dir(dir), name, flags&atNoFollow == 0)
}

// setTimes is utimensat(2). Only the modification time is stored.
func (p *process) setTimes(dir, path, addr, flags uintptr) error {
	times := [2]syscall.Timespec{{Nsec: currentTime}, {Nsec: currentTime}}
	if addr != 0 {
		times = load[[2]syscall.Timespec](addr)
	}
	accessed := times[0]
	modified := times[1]
	if accessed.Nsec == omitTime && modified.Nsec == omitTime {
		return nil // Linux does not even look for the file
	}
	if flags&^(atNoFollow|atEmptyPath) != 0 {
		return syscall.EINVAL
	}
	if path == 0 {
		flags |= atEmptyPath
	}
	info, err := p.stat(dir, path, flags)
	switch {
	case path == 0 && p.dir(dir) == nil:
		return syscall.EBADF
	case err != nil:
		return err
	case !validFileTime(accessed), !validFileTime(modified):
		return syscall.EINVAL
	case modified.Nsec == currentTime:
		p.node.fs.Touch(info.Ino, p.node.fs.Now())
	case modified.Nsec != omitTime:
		p.node.fs.Touch(info.Ino, modified.Nano())
	}
	return nil
}

func validFileTime(t syscall.Timespec) bool {
	return t.Nsec == omitTime || t.Nsec == currentTime || t.Nsec >= 0 && t.Nsec < 1e9
}

// dir returns the directory at which a relative path starts.
func (p *process) dir(fd uintptr) *simfs.File {
	if int32(fd) == atCWD {
		return p.cwd
	}
	f, _ := p.fds[int(fd)].(*simfs.File)
	return f
}

func (p *process) chdir(from *simfs.File, path string) error {
	f, err := p.node.fs.Enter(from, path)
	if err == nil {
		p.cwd = f
	}
	return err
}

// onFile serves a system call on an open file.
func (p *process) onFile(c *call, f *simfs.File) (n int, err error) {
	a := c.arg
	switch c.number {
	case syscall.SYS_READ, syscall.SYS_PREAD64:
		return p.readFile(f, []iovec{{a[1], a[2]}}, int64(a[3]), c.number == syscall.SYS_PREAD64)
	case syscall.SYS_READV, syscall.SYS_PREADV:
		return p.readFile(f, buffers(a[1], a[2]), int64(a[3]), c.number == syscall.SYS_PREADV)
	case syscall.SYS_PWRITEV:
		n, err = f.WriteAt(gather(a[1], a[2], math.MaxInt), int64(a[3]))
	case syscall.SYS_WRITE:
		n, err = f.Write(p.loadBriefly(a[1], a[2]))
	case syscall.SYS_WRITEV:
		n, err = f.Write(gather(a[1], a[2], math.MaxInt))
	case syscall.SYS_PWRITE64:
		n, err = f.WriteAt(p.loadBriefly(a[1], a[2]), int64(a[3]))
	default:
		return p.manageFile(c, f)
	}
	if !f.Synchronous() || err != nil {
		return n, err
	}
	if err := p.syncError(f); err != nil {
		return 0, err
	}
	off := int64(a[3])
	if c.number == syscall.SYS_WRITE || c.number == syscall.SYS_WRITEV {
		end, _ := f.Seek(0, io.SeekCurrent) // the file is open
		off = end - int64(n)
	}
	c.blocked = !p.sync(c.g, f.SyncRange(off, int64(n)))
	return n, nil
}

// scratch returns n bytes with arbitrary contents, which are valid until the next call.
func (m *Machine) scratch(n int) []byte {
	const kept = 1 << 20
	if n > kept {
		return make([]byte, n)
	}
	m.spare = resize(m.spare, n)
	return m.spare
}

// loadBriefly is loadBytes into the scratch buffer.
func (p *process) loadBriefly(addr, n uintptr) []byte {
	return loadInto(p.m.scratch(int(n)), addr)
}

// readFile fills buffers from the file's own position or, if positioned is set, from an offset.
func (p *process) readFile(f *simfs.File, into []iovec, off int64, positioned bool) (n int, err error) {
	var size int64
	for _, v := range into {
		size += int64(v.size)
	}
	b := p.m.scratch(int(min(size, f.Stat().Size+1)))
	if positioned {
		collect(f, off, size)
		n, err = f.ReadAt(b, off)
	} else {
		off, _ = f.Seek(0, io.SeekCurrent) // the file is open
		collect(f, off, size)
		n, err = f.Read(b)
	}
	b = b[:max(n, 0)]
	for _, v := range into {
		b = b[storeBytes(v.base, v.size, b):]
	}
	return n, err
}

// allocate is fallocate(2).
func allocate(f *simfs.File, mode uintptr, off, n int64) error {
	switch mode {
	case 0, keepSize:
		return f.Allocate(off, n, mode == keepSize)
	case punchHole | keepSize, zeroRange | keepSize, zeroRange:
		collect(f, off, n)
		if err := f.Zero(off, n); err != nil || mode&punchHole != 0 {
			return err
		}
		return f.Allocate(off, n, mode&keepSize != 0)
	}
	return syscall.EOPNOTSUPP
}

// manageFile serves a system call on an open file that neither reads nor writes it.
func (p *process) manageFile(c *call, f *simfs.File) (int, error) {
	switch a := c.arg; c.number {
	case syscall.SYS_FSYNC, syscall.SYS_FDATASYNC:
		collect(f, 0, math.MaxInt64)
		var err error
		c.blocked, err = p.fsync(c.g, f)
		return 0, err
	case syscall.SYS_LSEEK:
		if a[2] > io.SeekEnd { // a store may have filled a hole
			collect(f, 0, math.MaxInt64)
		}
		offset, err := f.Seek(int64(a[1]), int(a[2]))
		return int(offset), err
	case syscall.SYS_FSTAT:
		p.storeStat(a[1], f.Stat())
	case syscall.SYS_FTRUNCATE:
		return 0, f.Truncate(int64(a[1]))
	case syscall.SYS_FALLOCATE:
		return 0, allocate(f, a[1], int64(a[2]), int64(a[3]))
	case syscall.SYS_FSTATFS:
		p.storeStatfs(a[1])
	case sysSyncfs:
		c.number = syscall.SYS_SYNC
		return p.pathCall(c)
	case syscall.SYS_FCHMOD:
		f.Chmod(uint32(a[1]))
	case syscall.SYS_FCHDIR:
		return 0, p.chdir(f, ".")
	case syscall.SYS_FLOCK:
		return 0, p.lock(c, a[1]&syscall.LOCK_NB == 0, func() error { return f.Lock(int(a[1])) })
	case syscall.SYS_GETDENTS64:
		return readDir(f, a[1], a[2])
	case syscall.SYS_FCHOWN, syscall.SYS_FADVISE64, syscall.SYS_READAHEAD, syscall.SYS_SYNC_FILE_RANGE:
		// None of these makes anything durable.
	case syscall.SYS_FGETXATTR, syscall.SYS_FSETXATTR, syscall.SYS_FLISTXATTR, syscall.SYS_FREMOVEXATTR:
		return 0, syscall.ENOTSUP
	default:
		return 0, syscall.ENOTSOCK
	}
	return 0, nil
}

// readDir fills a buffer with linux_dirent64 records.
func readDir(f *simfs.File, addr, size uintptr) (int, error) {
	const header = 19
	var b []byte
	err := f.ReadDir(func(e simfs.Entry) bool {
		record := make([]byte, (header+len(e.Name)+8)&^7)
		if len(b)+len(record) > int(size) {
			return false
		}
		binary.NativeEndian.PutUint64(record, e.Ino)
		binary.NativeEndian.PutUint16(record[16:], uint16(len(record)))
		record[18] = e.Type
		copy(record[header:], e.Name)
		b = append(b, record...)
		return true
	})
	return storeBytes(addr, size, b), err
}
