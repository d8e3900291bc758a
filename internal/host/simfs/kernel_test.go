//go:build linux

package simfs

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"

	"lightcone/internal/testkit/tier"
	"lightcone/sim"
)

// TestAgainstKernel runs the same random system calls on an FS and in a real temporary directory.
func TestAgainstKernel(t *testing.T) {
	seen := map[error]bool{}
	for seed := range tier.Size[uint64](10, 10, 100) {
		d := &differ{t: t, seed: seed, r: sim.NewRand(seed), fs: New(), root: t.TempDir(), seen: seen}
		check(syscall.Chmod(d.root, 0o755))
		for range 500 {
			if len(d.files) > 0 && d.r.Bool(0.4) {
				d.fileCall()
			} else {
				d.pathCall()
			}
		}
		for _, f := range d.files {
			syscall.Close(f.fd)
		}
		d.compareTree("/")
		d.fs = d.fs.Crash(d.fs.SyncAll(), &d.r)
		d.compareTree("/")
	}
	for _, err := range []error{syscall.ENOENT, syscall.EEXIST, syscall.ENOTDIR, syscall.EISDIR, syscall.ENOTEMPTY, syscall.EINVAL,
		syscall.ELOOP, syscall.EBUSY, syscall.EPERM, syscall.EBADF, syscall.ENAMETOOLONG, syscall.EWOULDBLOCK} {
		if !seen[err] {
			t.Errorf("no call failed with %q", err)
		}
	}
}

type differ struct {
	t     *testing.T
	seed  uint64
	r     sim.Rand
	fs    *FS
	root  string // the real directory that corresponds to "/"
	files []openPair
	seen  map[error]bool
}

type openPair struct {
	*File
	fd int
}

// A pathPair names the same file on both sides.
type pathPair struct {
	dir        *File
	path, real string
}

func pick[T any](r *sim.Rand, from ...T) T { return from[r.IntN(len(from))] }

func (d *differ) name() string { return pick(&d.r, "a", "b", "c", "d") }

// path returns a random path that cannot leave the temporary directory: ".." only follows a name, and a name always
// resolves strictly below the root, because the targets of symbolic links consist only of names.
func (d *differ) path() pathPair {
	path := d.name()
	for d.r.Bool(0.3) {
		path += pick(&d.r, "/", "/", "/", "//", "/./", "/../") + d.name()
	}
	if d.r.Bool(0.15) {
		path += pick(&d.r, "/", "/", "/", "/.", "/..", "/./", "/"+strings.Repeat("x", 256))
	}
	if len(d.files) > 0 && d.r.Bool(0.2) {
		f := pick(&d.r, d.files...)
		return pathPair{f.File, path, fmt.Sprintf("/proc/self/fd/%d/%s", f.fd, path)}
	}
	return pathPair{nil, "/" + path, d.root + "/" + path}
}

// agree fails the test unless the errors are equal, and reports whether the call succeeded.
func (d *differ) agree(call string, got, want error) bool {
	d.t.Helper()
	d.equal(call, got, want)
	d.seen[want] = true
	return want == nil
}

func (d *differ) equal(call string, got, want any) {
	d.t.Helper()
	if got != want {
		d.t.Fatalf("seed %d: %s: got %.200q, the kernel gives %.200q", d.seed, call, fmt.Sprint(got), fmt.Sprint(want))
	}
}

func (d *differ) pathCall() {
	p, q := d.path(), d.path()
	switch pick(&d.r, "open", "open", "open", "mkdir", "mkdir", "unlink", "unlink", "rmdir", "rename", "rename",
		"link", "symlink", "readlink", "chmod", "stat") {
	case "open":
		d.open(p)
	case "mkdir":
		d.agree("mkdir "+p.path, d.fs.Mkdir(p.dir, p.path, 0o700), syscall.Mkdir(p.real, 0o700))
	case "unlink":
		d.agree("unlink "+p.path, d.fs.Unlink(p.dir, p.path), syscall.Unlink(p.real))
	case "rmdir":
		d.agree("rmdir "+p.path, d.fs.Rmdir(p.dir, p.path), syscall.Rmdir(p.real))
	case "rename":
		err, want := d.fs.Rename(p.dir, p.path, q.dir, q.path), syscall.Rename(p.real, q.real)
		slash := strings.HasSuffix(p.path, "/") || strings.HasSuffix(q.path, "/")
		if slash && err == syscall.ENOTEMPTY && want == syscall.ENOTDIR {
			return // both errors apply, and older kernels check the trailing slash first
		}
		d.agree("rename "+p.path+" "+q.path, err, want)
	case "link":
		d.agree("link "+p.path+" "+q.path, d.fs.Link(p.dir, p.path, q.dir, q.path), syscall.Link(p.real, q.real))
	case "symlink":
		target := d.name() + pick(&d.r, "", "", "/", "/"+d.name())
		d.agree("symlink "+p.path, d.fs.Symlink(target, p.dir, p.path), syscall.Symlink(target, p.real))
	case "readlink":
		buf := make([]byte, 100)
		got, err := d.fs.Readlink(p.dir, p.path)
		if n, want := syscall.Readlink(p.real, buf); d.agree("readlink "+p.path, err, want) {
			d.equal("readlink "+p.path, got, string(buf[:n]))
		}
	case "chmod":
		perm := 0o700 | uint32(d.r.IntN(0o100))
		d.agree("chmod "+p.path, d.fs.Chmod(p.dir, p.path, perm), syscall.Chmod(p.real, perm))
	case "stat":
		d.stat(p, d.r.Bool(0.5))
	}
}

func (d *differ) open(p pathPair) {
	flags := pick(&d.r, syscall.O_RDONLY, syscall.O_WRONLY, syscall.O_RDWR)
	flags |= pick(&d.r, 0, 0, syscall.O_CREAT, syscall.O_CREAT, syscall.O_DIRECTORY)
	for _, flag := range []int{syscall.O_EXCL, syscall.O_TRUNC, syscall.O_APPEND, syscall.O_NOFOLLOW} {
		if d.r.Bool(0.15) {
			flags |= flag
		}
	}
	f, err := d.fs.Open(p.dir, p.path, flags, 0o600)
	if fd, want := syscall.Open(p.real, flags, 0o600); d.agree(fmt.Sprintf("open %s %#x", p.path, flags), err, want) {
		d.files = append(d.files, openPair{f, fd})
	}
}

func (d *differ) stat(p pathPair, follow bool) Info {
	stat := syscall.Lstat
	if follow {
		stat = syscall.Stat
	}
	var st syscall.Stat_t
	info, err := d.fs.Stat(p.dir, p.path, follow)
	if d.agree("stat "+p.path, err, stat(p.real, &st)) {
		d.compareInfo(p.path, info, &st)
	}
	return info
}

func (d *differ) compareInfo(path string, info Info, st *syscall.Stat_t) {
	d.equal("mode of "+path, info.Mode, st.Mode)
	if st.Mode&syscall.S_IFMT != syscall.S_IFDIR { // real file systems differ on directories
		d.equal("size of "+path, info.Size, st.Size)
		d.equal("links of "+path, info.Links, int(st.Nlink))
	}
}

func (d *differ) fileCall() {
	i := d.r.IntN(len(d.files))
	f := d.files[i]
	off := pick(&d.r, -1, 0, 1, pageSize-1, pageSize, int64(d.r.IntN(3*pageSize)))
	buf := make([]byte, pick(&d.r, 0, 1, 100, pageSize, d.r.IntN(2*pageSize)))
	for k, b := 0, d.r.IntN(256); k < len(buf); k++ {
		buf[k] = byte(b + k%251)
	}
	realBuf := bytes.Clone(buf)
	call := pick(&d.r, "read", "pread", "write", "write", "pwrite", "pwrite", "seek", "truncate", "allocate", "flock", "flock", "fstat", "close")
	var got, want int
	var err, wantErr error
	switch call {
	case "read":
		got, err = f.Read(buf)
		want, wantErr = syscall.Read(f.fd, realBuf)
	case "pread":
		got, err = f.ReadAt(buf, off)
		want, wantErr = syscall.Pread(f.fd, realBuf, off)
	case "write":
		got, err = f.Write(buf)
		want, wantErr = syscall.Write(f.fd, buf)
	case "pwrite":
		got, err = f.WriteAt(buf, off)
		want, wantErr = syscall.Pwrite(f.fd, buf, off)
	case "seek":
		if whence := pick(&d.r, 0, 1, 2, 9); !f.node.isDir() {
			pos, e := f.Seek(off, whence)
			wantPos, wantE := syscall.Seek(f.fd, off, whence)
			got, err, want, wantErr = int(pos), e, int(wantPos), wantE
		}
	case "truncate":
		err, wantErr = f.Truncate(off), syscall.Ftruncate(f.fd, off)
	case "allocate":
		mode := d.r.IntN(2) // 1 is FALLOC_FL_KEEP_SIZE
		if wantErr = syscall.Fallocate(f.fd, uint32(mode), off, int64(len(buf))); wantErr == syscall.EOPNOTSUPP {
			return
		}
		err = f.Allocate(off, int64(len(buf)), mode == 1)
	case "flock":
		how := pick(&d.r, syscall.LOCK_SH, syscall.LOCK_EX, syscall.LOCK_EX, syscall.LOCK_UN, 0) | syscall.LOCK_NB
		err, wantErr = f.Lock(how), syscall.Flock(f.fd, how)
	case "fstat":
		var st syscall.Stat_t
		wantErr = syscall.Fstat(f.fd, &st)
		d.compareInfo(f.Path(), f.Stat(), &st)
	case "close":
		f.Close()
		wantErr = syscall.Close(f.fd)
		d.files = slices.Delete(d.files, i, i+1)
	}
	if call += " " + f.Path(); d.agree(call, err, wantErr) {
		d.equal(call, got, want)
		d.equal(call, string(buf), string(realBuf))
	}
}

func (d *differ) compareTree(path string) {
	switch d.stat(pathPair{nil, path, d.root + path}, false).Mode & syscall.S_IFMT {
	case syscall.S_IFREG:
		want, err := os.ReadFile(d.root + path)
		check(err)
		d.equal("contents of "+path, read(d.fs, path), string(want))
	case syscall.S_IFDIR:
		entries, err := os.ReadDir(d.root + path)
		check(err)
		var want []string
		for _, e := range entries {
			want = append(want, e.Name())
			d.compareTree(path + "/" + e.Name())
		}
		d.equal("entries of "+path, fmt.Sprint(sorted(list(d.fs, path))), fmt.Sprint(want))
	}
}
