//go:build linux

package conformance

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// create makes a file with some content, and opens it for reading and writing.
func create(name, content string) *os.File {
	must0(os.WriteFile(name, []byte(content), 0o644))
	return open(name, os.O_RDWR)
}

func open(name string, flags int) *os.File { return must(os.OpenFile(name, flags, 0o644)) }
func read(name string) string              { return show(os.ReadFile(name)) }
func size(name string) int64               { return must(os.Stat(name)).Size() }
func mode(name string) os.FileMode         { return must(os.Lstat(name)).Mode() }
func fd(f *os.File) int                    { return int(f.Fd()) }

func stat(name string) *syscall.Stat_t { return must(os.Stat(name)).Sys().(*syscall.Stat_t) }

// onFile returns a probe that gets the file "f", which holds the ten digits.
func onFile(name string, run func(f *os.File) string) probe {
	return probe{name: name, run: func(string) string {
		f := create("f", "0123456789")
		defer f.Close()
		return run(f)
	}}
}

// onTwo returns a probe that gets the same file twice, opened separately.
func onTwo(name string, run func(a, b *os.File) string) probe {
	return onFile(name, func(a *os.File) string {
		b := open("f", os.O_RDWR)
		defer b.Close()
		return run(a, b)
	})
}

func (p probe) except(words string) probe {
	p.differs = words
	return p
}

func lock(f *os.File, command int, kind int16, start, length int64) error {
	return unix.FcntlFlock(f.Fd(), command, &unix.Flock_t{Type: kind, Start: start, Len: length})
}

// firstLock describes the first lock that keeps f from locking the whole file.
func firstLock(f *os.File) string {
	l := unix.Flock_t{Type: unix.F_WRLCK}
	return show(unix.FcntlFlock(f.Fd(), unix.F_OFD_GETLK, &l), l.Type, l.Start, l.Len)
}

// oneByteBuffers returns n buffers of one byte each.
func oneByteBuffers(n int) [][]byte { return slices.Collect(slices.Chunk(make([]byte, n), 1)) }

// touch sets both times of a file.
func touch(name string, to unix.Timespec, flags int) error {
	return unix.UtimesNanoAt(unix.AT_FDCWD, name, []unix.Timespec{to, to}, flags)
}

// waitsUntil reports whether a call returns only after release has been called.
func waitsUntil(call func() error, release func()) string {
	done := make(chan error, 1)
	go func() { done <- call() }()
	time.Sleep(20 * time.Millisecond)
	early := len(done) > 0
	release()
	return show(early, <-done)
}

var fileProbes = slices.Concat(contentProbes, nameProbes, descriptorProbes, lockProbes)

var contentProbes = []probe{
	onFile("read at the end", func(f *os.File) string { return show(f.ReadAt(make([]byte, 4), 8)) }),
	onFile("write beyond the end", func(f *os.File) string { return show(f.WriteAt([]byte("x"), 13)) + read("f") }),
	onFile("truncate and grow", func(f *os.File) string { return show(f.Truncate(3), f.Truncate(6)) + read("f") }),
	onFile("negative seek", func(f *os.File) string { return show(f.Seek(-1, io.SeekStart)) }),
	onFile("append after another writer", func(f *os.File) string {
		log := open("f", os.O_WRONLY|os.O_APPEND)
		defer log.Close()
		f.WriteAt([]byte("ab"), 10)
		log.WriteString("c")
		return read("f")
	}),
	onFile("write to a read-only file", func(*os.File) string { return show(open("f", os.O_RDONLY).WriteString("x")) }),
	onFile("read a write-only file", func(*os.File) string { return show(io.ReadAll(open("f", os.O_WRONLY))) }),
	onFile("readv", func(f *os.File) string {
		a, b := make([]byte, 3), make([]byte, 9)
		return show(unix.Readv(fd(f), [][]byte{a, nil, b})) + show(a, b)
	}),
	onFile("preadv", func(f *os.File) string {
		a, b := make([]byte, 2), make([]byte, 2)
		return show(unix.Preadv(fd(f), [][]byte{a, b}, 5)) + show(a, b) + show(f.Seek(0, io.SeekCurrent))
	}),
	onFile("pwritev", func(f *os.File) string {
		return show(unix.Pwritev(fd(f), [][]byte{[]byte("a"), []byte("bc")}, 8)) + read("f")
	}),
	onFile("copy between files", func(f *os.File) string { return show(io.Copy(create("g", ""), f)) + read("g") }),
	onFile("sparse file of 100 GB", func(f *os.File) string {
		b := make([]byte, 4)
		f.WriteAt([]byte("end"), 100<<30)
		f.ReadAt(b, 100<<30-1)
		return show(size("f"), b, stat("f").Blocks < 1000)
	}),
	onFile("seek data and holes", func(f *os.File) string {
		f.WriteAt([]byte("x"), 64<<20)
		return show(f.Seek(8<<20, unix.SEEK_DATA)) + show(f.Seek(8<<20, unix.SEEK_HOLE)) + show(f.Seek(64<<20, unix.SEEK_HOLE))
	}),
	onFile("seek data in a hole at the end", func(f *os.File) string {
		f.Truncate(64 << 20)
		return show(f.Seek(8<<20, unix.SEEK_DATA))
	}),
	onFile("fallocate", func(f *os.File) string { return show(unix.Fallocate(fd(f), 0, 5, 100), size("f")) }),
	onFile("fallocate and keep the size", func(f *os.File) string {
		return show(unix.Fallocate(fd(f), unix.FALLOC_FL_KEEP_SIZE, 0, 100), size("f"))
	}),
	onFile("punch a hole", func(f *os.File) string {
		return show(unix.Fallocate(fd(f), unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, 2, 50)) + read("f")
	}),
	onFile("punch a hole without keeping the size", func(f *os.File) string {
		return show(unix.Fallocate(fd(f), unix.FALLOC_FL_PUNCH_HOLE, 2, 3))
	}),
	onFile("blocks of an allocated file", func(f *os.File) string {
		return show(unix.Fallocate(fd(f), 0, 0, 1<<20), stat("f").Blocks >= 2048)
	}).except("count only the pages that were written"),
	onFile("the calls that sync", func(f *os.File) string {
		return show(f.Sync(), unix.Fdatasync(fd(f)), open(".", 0).Sync(), unix.SyncFileRange(fd(f), 0, 10, unix.SYNC_FILE_RANGE_WRITE))
	}),
	onFile("fadvise", func(f *os.File) string { return show(unix.Fadvise(fd(f), 0, 0, unix.FADV_DONTNEED)) }),
	onFile("O_SYNC", func(*os.File) string { return show(open("f", os.O_WRONLY|os.O_SYNC).WriteString("x")) + read("f") }),
	onFile("unaligned O_DIRECT", func(*os.File) string {
		f, err := os.OpenFile("f", os.O_WRONLY|syscall.O_DIRECT, 0)
		return show(err) + show(f.WriteString("x"))
	}).except("`O_DIRECT` is ignored"),
	onFile("sendfile", func(f *os.File) string {
		return show(unix.Sendfile(fd(create("g", "")), fd(f), nil, 4))
	}).except("`sendfile`, `splice` and `copy_file_range`"),
	onFile("read an unlinked file", func(f *os.File) string { return show(os.Remove("f")) + show(io.ReadAll(f)) }),
}

var nameProbes = []probe{
	onFile("exclusive create", func(*os.File) string { return show(errOf(os.OpenFile("f", os.O_CREATE|os.O_EXCL, 0o644))) }),
	onFile("a file as a folder", func(*os.File) string { return show(errOf(os.Open("f/g")), errOf(os.Open("f/"))) }),
	onFile("a long name", func(*os.File) string { return show(os.Mkdir(strings.Repeat("n", 256), 0o755)) }),
	onFile("remove a folder with a file", func(*os.File) string {
		return show(os.Mkdir("d", 0o755), os.Rename("f", "d/f"), syscall.Rmdir("d"), os.RemoveAll("d"))
	}),
	onFile("rename over an open file", func(f *os.File) string {
		create("g", "new").Close()
		return show(os.Rename("g", "f")) + read("f") + show(io.ReadAll(f))
	}),
	onFile("rename without replacing", func(*os.File) string {
		create("g", "").Close()
		rename := func(from, to string) error {
			return unix.Renameat2(unix.AT_FDCWD, from, unix.AT_FDCWD, to, unix.RENAME_NOREPLACE)
		}
		return show(rename("f", "g"), rename("missing", "g"), rename("f", "h")) + read("h")
	}),
	onFile("exchange two names", func(*os.File) string {
		create("g", "").Close()
		return show(unix.Renameat2(unix.AT_FDCWD, "f", unix.AT_FDCWD, "g", unix.RENAME_EXCHANGE))
	}).except("`RENAME_EXCHANGE`"),
	onFile("O_TMPFILE", func(*os.File) string {
		return show(errOf(os.OpenFile(".", os.O_RDWR|unix.O_TMPFILE, 0o600)))
	}).except("`O_TMPFILE`"),
	onFile("hard links", func(*os.File) string {
		return show(os.Link("f", "g"), stat("f").Nlink, os.SameFile(must(os.Stat("f")), must(os.Stat("g"))))
	}),
	onFile("symbolic links", func(*os.File) string {
		return show(os.Symlink("f", "l"), mode("l")) + show(os.Readlink("l")) + show(filepath.EvalSymlinks("l")) + read("l")
	}),
	onFile("a loop of symbolic links", func(*os.File) string { return show(os.Symlink("l", "l")) + read("l") }),
	onFile("os.Root", func(*os.File) string {
		root := must(os.OpenRoot("."))
		defer root.Close()
		os.Symlink("..", "up")
		return show(root.ReadFile("f")) + show(errOf(root.Open("up/x")), root.Mkdir("d", 0o755), root.Rename("f", "d/g"))
	}),
	onFile("list a large folder", func(*os.File) string {
		for i := range 500 {
			create(show("file", i), "").Close()
		}
		names := must(open(".", 0).Readdirnames(-1))
		slices.Sort(names)
		return show(len(names), len(slices.Compact(names)))
	}),
	onFile("dot entries", func(*os.File) string {
		return show(unix.Getdents(fd(open(".", 0)), make([]byte, 4096)))
	}).except("no entries for `.` and `..`"),
	onFile("the working directory", func(*os.File) string {
		return show(os.Mkdir("d", 0o755), os.Chdir("d"), os.Rename("../d", "../e")) + show(syscall.Getwd())
	}),
	onFile("getcwd with a small buffer", func(*os.File) string { return show(errOf(unix.Getcwd(make([]byte, 3)))) }),
	onFile("the umask", func(*os.File) string {
		return show(os.WriteFile("g", nil, 0o666), os.Mkdir("d", 0o777), mode("g"), mode("d"))
	}),
	onFile("a changed umask", func(*os.File) string {
		old := syscall.Umask(0o077)
		defer syscall.Umask(old)
		return show(old, os.WriteFile("g", nil, 0o666), mode("g"))
	}),
	onFile("chmod", func(f *os.File) string { return show(os.Chmod("f", 0o777), mode("f"), f.Chmod(0o600), mode("f")) }),
	onFile("access", func(*os.File) string {
		return show(unix.Access("f", unix.W_OK), unix.Access("f", unix.X_OK), unix.Access(".", unix.X_OK), unix.Access("g", unix.F_OK))
	}),
	onFile("write without permission", func(*os.File) string {
		return show(os.Chmod("f", 0o400), os.WriteFile("f", nil, 0))
	}).except("permissions are not enforced"),
	onFile("chown", func(*os.File) string { return show(os.Chown("f", 7, 7), stat("f").Uid) }).except("Owners are not stored"),
	onFile("the owner of a new file", func(*os.File) string { return show(int(stat("f").Uid) == os.Geteuid()) }),
	onFile("chown of a dangling link", func(*os.File) string { return show(os.Symlink("g", "l"), os.Lchown("l", -1, -1)) }),
	onFile("set the modification time", func(*os.File) string {
		return show(os.Chtimes("f", time.Time{}, time.Unix(1e9, 0)), must(os.Stat("f")).ModTime().Unix())
	}),
	onFile("set the access time", func(*os.File) string {
		return show(os.Chtimes("f", time.Unix(5, 0), time.Unix(9, 0)), stat("f").Atim.Sec)
	}).except("the modification time stands for all"),
	onFile("touch", func(*os.File) string {
		os.Chtimes("f", time.Time{}, time.Unix(1e9, 0))
		return show(unix.UtimesNano("f", nil), time.Since(must(os.Stat("f")).ModTime()).Abs() < time.Hour)
	}),
	onFile("stat and statx agree on the device", func(*os.File) string {
		var x unix.Statx_t
		err := unix.Statx(unix.AT_FDCWD, "f", 0, unix.STATX_BASIC_STATS, &x)
		return show(err, unix.Mkdev(x.Dev_major, x.Dev_minor) == stat("f").Dev, stat(".").Dev == stat("f").Dev)
	}),
	onFile("touch a link", func(*os.File) string {
		os.Symlink("f", "l")
		return show(touch("l", unix.Timespec{Sec: 5}, 0), touch("l", unix.Timespec{Sec: 9}, unix.AT_SYMLINK_NOFOLLOW),
			stat("f").Mtim.Sec, must(os.Lstat("l")).ModTime().Unix())
	}),
	onFile("touch and access a dangling link", func(*os.File) string {
		os.Symlink("g", "l")
		return show(touch("l", unix.Timespec{}, 0), touch("l", unix.Timespec{}, unix.AT_SYMLINK_NOFOLLOW),
			unix.Access("l", unix.F_OK), unix.Faccessat(unix.AT_FDCWD, "l", unix.F_OK, unix.AT_SYMLINK_NOFOLLOW))
	}),
	onSockets("touch a socket", func(l *lab) string {
		l.listen("unix", "s")
		return show(touch("s", unix.Timespec{Sec: 5}, 0), stat("s").Mtim.Sec)
	}),
	onFile("touch an open file", func(f *os.File) string {
		times := [2]unix.Timespec{{Sec: 5}, {Sec: 9}}
		_, _, errno := unix.Syscall6(unix.SYS_UTIMENSAT, f.Fd(), 0, uintptr(unsafe.Pointer(&times)), 0, 0, 0)
		return show(errno, stat("f").Mtim.Sec)
	}),
	onFile("touch with bad arguments", func(*os.File) string {
		return show(touch("f", unix.Timespec{Nsec: 1e9}, 0), touch("f", unix.Timespec{}, 1),
			touch("g", unix.Timespec{Nsec: unix.UTIME_OMIT}, 0))
	}),
	onFile("touch a missing file", func(*os.File) string { return show(os.Chtimes("g", time.Now(), time.Now())) }),
	onFile("statx", func(f *os.File) string {
		var st unix.Statx_t
		err := unix.Statx(fd(f), "", unix.AT_EMPTY_PATH, unix.STATX_BASIC_STATS, &st)
		return show(err, st.Size, st.Mode, st.Nlink, st.Ino == stat("f").Ino, st.Mtime.Sec == stat("f").Mtim.Sec)
	}),
	onFile("statfs", func(f *os.File) string {
		var a, b unix.Statfs_t
		return show(unix.Statfs(".", &a), unix.Fstatfs(fd(f), &b), a.Bsize > 0, a.Bavail > 0, a.Blocks == b.Blocks, unix.Statfs("g", &a))
	}),
	onFile("extended attributes", func(*os.File) string {
		return show(unix.Setxattr("f", "user.a", []byte("b"), 0))
	}).except("extended attributes"),
}

var descriptorProbes = []probe{
	onFile("dup shares the position", func(f *os.File) string {
		g := os.NewFile(uintptr(must(unix.Dup(fd(f)))), "g")
		f.Seek(7, io.SeekStart)
		return show(f.Close()) + show(io.ReadAll(g)) + show(g.Close())
	}),
	onFile("dup3 replaces a file", func(f *os.File) string {
		g := create("g", "other")
		return show(unix.Dup3(fd(f), fd(g), 0), unix.Dup3(fd(f), fd(f), 0)) + show(io.ReadAll(g))
	}),
	onFile("F_DUPFD_CLOEXEC", func(f *os.File) string {
		g := must(unix.FcntlInt(f.Fd(), unix.F_DUPFD_CLOEXEC, 0))
		return show(unix.FcntlInt(uintptr(g), unix.F_GETFD, 0)) + show(unix.Close(g))
	}),
	onFile("the flag close-on-exec", func(*os.File) string {
		g := must(unix.Open("f", unix.O_RDONLY, 0))
		before := show(unix.FcntlInt(uintptr(g), unix.F_GETFD, 0))
		unix.CloseOnExec(g)
		return before + show(unix.FcntlInt(uintptr(g), unix.F_GETFD, 0)) + show(unix.Close(g))
	}),
	onFile("F_GETFL", func(*os.File) string {
		flags, err := unix.FcntlInt(open("f", os.O_WRONLY|os.O_APPEND|os.O_CREATE).Fd(), unix.F_GETFL, 0)
		return show(flags&(unix.O_ACCMODE|unix.O_APPEND|unix.O_CREAT|unix.O_NONBLOCK), err)
	}),
	onFile("F_SETFL", func(f *os.File) string {
		unix.FcntlInt(f.Fd(), unix.F_SETFL, unix.O_APPEND)
		return show(f.WriteString("x")) + read("f")
	}),
	onFile("the most buffers for a file", func(f *os.File) string {
		var results []any
		for _, b := range [][][]byte{oneByteBuffers(1024), oneByteBuffers(1025)} {
			results = append(results, show(unix.Preadv(fd(f), b, 0)), show(unix.Readv(fd(f), b)),
				show(unix.Pwritev(fd(f), b, 0)), show(unix.Writev(fd(f), b)))
		}
		return show(results...)
	}),
	{name: "readv from a device", run: func(string) string {
		return show(unix.Readv(fd(open("/dev/zero", 0)), oneByteBuffers(3))) +
			show(unix.Readv(fd(open("/dev/urandom", 0)), oneByteBuffers(9)))
	}},
	onFile("close twice", func(*os.File) string {
		g := must(unix.Open("f", unix.O_RDONLY, 0))
		return show(unix.Close(g), unix.Close(g), unix.Fsync(g))
	}),
	onFile("a descriptor that was never open", func(*os.File) string { return show(unix.Fsync(9999), unix.Fsync(-1)) }),
	onFile("the lowest descriptor", func(f *os.File) string { return show(fd(f) < 1024) }).except("never reused"),
	onFile("a file is no terminal", func(f *os.File) string { return show(errOf(unix.IoctlGetTermios(fd(f), unix.TCGETS))) }),
	onFile("a file is no socket", func(f *os.File) string { return show(errOf(unix.Getsockname(fd(f)))) }),
	onFile("a file has no deadline", func(f *os.File) string { return show(f.SetDeadline(time.Now())) }),
}

var lockProbes = []probe{
	onTwo("flock", func(a, b *os.File) string {
		return show(unix.Flock(fd(a), unix.LOCK_EX), unix.Flock(fd(b), unix.LOCK_SH|unix.LOCK_NB))
	}),
	onTwo("shared flock", func(a, b *os.File) string {
		return show(unix.Flock(fd(a), unix.LOCK_SH), unix.Flock(fd(b), unix.LOCK_SH), unix.Flock(fd(b), unix.LOCK_EX|unix.LOCK_NB))
	}),
	onTwo("flock waits for an unlock", func(a, b *os.File) string {
		unix.Flock(fd(a), unix.LOCK_EX)
		return waitsUntil(func() error { return unix.Flock(fd(b), unix.LOCK_EX) }, func() { unix.Flock(fd(a), unix.LOCK_UN) })
	}),
	onTwo("flock waits for a close", func(a, b *os.File) string {
		unix.Flock(fd(a), unix.LOCK_EX)
		return waitsUntil(func() error { return unix.Flock(fd(b), unix.LOCK_SH) }, func() { a.Close() })
	}),
	onTwo("flock lasts until the last copy is closed", func(a, b *os.File) string {
		duplicate := must(unix.Dup(fd(a)))
		try := func() error { return unix.Flock(fd(b), unix.LOCK_EX|unix.LOCK_NB) }
		return show(unix.Flock(fd(a), unix.LOCK_EX), a.Close(), try(), unix.Close(duplicate), try())
	}),
	onTwo("OFD locks conflict", func(a, b *os.File) string {
		return show(lock(a, unix.F_OFD_SETLK, unix.F_WRLCK, 0, 0), lock(b, unix.F_OFD_SETLK, unix.F_WRLCK, 0, 0))
	}),
	onTwo("OFD locks on other bytes", func(a, b *os.File) string {
		return show(lock(a, unix.F_OFD_SETLK, unix.F_WRLCK, 0, 5), lock(b, unix.F_OFD_SETLK, unix.F_WRLCK, 5, 5))
	}),
	onTwo("an OFD lock waits", func(a, b *os.File) string {
		lock(a, unix.F_OFD_SETLK, unix.F_RDLCK, 0, 0)
		return waitsUntil(func() error { return lock(b, unix.F_OFD_SETLKW, unix.F_WRLCK, 3, 1) }, func() { a.Close() })
	}),
	onTwo("a process does not conflict with itself", func(a, b *os.File) string {
		return show(lock(a, unix.F_SETLK, unix.F_WRLCK, 0, 0), lock(b, unix.F_SETLK, unix.F_WRLCK, 0, 0))
	}),
	onTwo("any close releases the locks of a process", func(a, b *os.File) string {
		try := func() error { return lock(b, unix.F_OFD_SETLK, unix.F_WRLCK, 0, 0) }
		return show(lock(a, unix.F_SETLK, unix.F_WRLCK, 0, 0), try(), open("f", 0).Close(), try())
	}),
	onTwo("F_GETLK", func(a, b *os.File) string {
		lock(a, unix.F_OFD_SETLK, unix.F_RDLCK, 2, 3)
		l := unix.Flock_t{Type: unix.F_WRLCK}
		return show(unix.FcntlFlock(b.Fd(), unix.F_GETLK, &l), l.Type, l.Start, l.Len, l.Pid)
	}),
	onTwo("adjacent locks merge", func(a, b *os.File) string {
		lock(a, unix.F_OFD_SETLK, unix.F_WRLCK, 6, 2)
		lock(a, unix.F_OFD_SETLK, unix.F_WRLCK, 2, 2)
		apart := firstLock(b)
		lock(a, unix.F_OFD_SETLK, unix.F_RDLCK, 4, 2)
		mixed := firstLock(b)
		lock(a, unix.F_OFD_SETLK, unix.F_WRLCK, 4, 2)
		merged := firstLock(b)
		lock(a, unix.F_OFD_SETLK, unix.F_WRLCK, 7, 0)
		return show(apart, mixed, merged, firstLock(b))
	}),
	onTwo("the holder of a lock", func(a, b *os.File) string {
		lock(a, unix.F_SETLK, unix.F_WRLCK, 0, 0)
		l := unix.Flock_t{Type: unix.F_RDLCK}
		return show(unix.FcntlFlock(b.Fd(), unix.F_OFD_GETLK, &l), l.Len, int(l.Pid) == os.Getpid())
	}),
	onTwo("flock and record locks are independent", func(a, b *os.File) string {
		return show(unix.Flock(fd(a), unix.LOCK_EX), lock(b, unix.F_OFD_SETLK, unix.F_WRLCK, 0, 0))
	}),
	onFile("a write lock needs a writable file", func(*os.File) string {
		return show(lock(open("f", os.O_RDONLY), unix.F_SETLK, unix.F_WRLCK, 0, 0))
	}),
}
