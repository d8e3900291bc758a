package simfs

import "syscall"

// The permissions that an operation may need, as in access(2).
const (
	maySearch = 1 << iota
	mayWrite
	mayRead
)

// Enforce makes the file system check permissions from now on, for a user who owns every file and is not root.
func (fs *FS) Enforce() { fs.enforced = true }

// Permits reports whether a mode grants some permissions, which are given as for access(2).
func (fs *FS) Permits(mode, permissions uint32) bool {
	return !fs.enforced || mode>>6&permissions == permissions
}

// mayChange reports whether entries may be added to a directory and removed from it.
func (fs *FS) mayChange(dir *inode) bool {
	return fs.Permits(dir.mode, mayWrite|maySearch) && !(fs.sealed && fs.inKernelFolder(dir))
}

// SealKernelFolders makes the file system refuse, even to root, to add or remove entries below /proc and /sys.
func (fs *FS) SealKernelFolders() { fs.sealed = true }

func isKernelFolder(path string) bool { return path == "/proc" || path == "/sys" }

// inKernelFolder reports whether a directory is /proc or /sys, or lies below them.
func (fs *FS) inKernelFolder(dir *inode) bool {
	for dir.at.dir != rootIno {
		dir = fs.tree.inodes[dir.at.dir]
	}
	return isKernelFolder("/" + dir.at.name)
}

// permissionsToOpen returns the permissions that the flags of open(2) need.
func permissionsToOpen(flags int) (permissions uint32) {
	access := flags & oAccessMode
	if access != syscall.O_WRONLY {
		permissions |= mayRead
	}
	if access != syscall.O_RDONLY || flags&syscall.O_TRUNC != 0 {
		permissions |= mayWrite
	}
	return permissions
}

// Enter opens a directory as chdir(2) does, for which it need not be readable.
func (fs *FS) Enter(dir *File, path string) (*File, error) {
	p, err := fs.locate(dir, path)
	if err != nil {
		return nil, err
	}
	n, err := fs.resolve(&p, true)
	switch {
	case err != nil:
		return nil, err
	case !n.isDir():
		return nil, syscall.ENOTDIR
	case !fs.Permits(n.mode, maySearch):
		return nil, syscall.EACCES
	}
	return fs.open(n, p.slot(), oDirectory), nil
}
