package simfs

import (
	"strings"
	"syscall"
)

// Linux's limits.
const (
	maxName     = 255
	maxPath     = 4095
	maxSymlinks = 40
)

// A place is a path that is resolved up to its last component. See path_resolution(7).
type place struct {
	dir      *inode
	name     string // empty for the root
	slash    bool   // the path ends with a slash
	symlinks int    // followed so far
}

func (p place) slot() slot { return slot{p.dir.ino, p.name} }

// special reports whether the last component is the root, "." or "..".
func (p place) special() bool { return p.name == "" || p.name == "." || p.name == ".." }

func checkPath(path string) error {
	if path == "" {
		return syscall.ENOENT
	}
	if len(path) > maxPath {
		return syscall.ENAMETOOLONG
	}
	return nil
}

// locate resolves all but the last component of path.
func (fs *FS) locate(dir *File, path string) (place, error) {
	switch err := checkPath(path); {
	case err != nil:
		return place{}, err
	case path[0] == '/':
		return fs.walk(nil, path, 0)
	case dir == nil || dir.closed:
		return place{}, syscall.EBADF
	case !dir.node.isDir():
		return place{}, syscall.ENOTDIR
	}
	return fs.walk(dir.node, path, 0)
}

func (fs *FS) walk(dir *inode, path string, symlinks int) (place, error) {
	if path[0] == '/' {
		dir = fs.tree.inodes[rootIno]
	}
	for path = strings.TrimLeft(path, "/"); ; {
		name, rest, slash := strings.Cut(path, "/")
		p := place{dir, name, slash, symlinks}
		if path = strings.TrimLeft(rest, "/"); path == "" {
			return p, nil
		}
		var err error
		if dir, err = fs.resolve(&p, true); err != nil {
			return place{}, err
		}
		symlinks = p.symlinks
	}
}

// lookup returns the inode at p without following a symbolic link, or nil if the name is free.
func (fs *FS) lookup(p place) (*inode, error) {
	switch {
	case p.name != "" && !fs.Permits(p.dir.mode, maySearch):
		return nil, syscall.EACCES
	case p.name == "" || p.name == ".":
		return p.dir, nil
	case p.name == "..":
		return fs.tree.inodes[p.dir.at.dir], nil
	case p.dir.links == 0:
		return nil, syscall.ENOENT
	case len(p.name) > maxName:
		return nil, syscall.ENAMETOOLONG
	}
	fs.copyEntry(p.dir, p.name)
	return fs.tree.occupant(p.slot()), nil
}

// existing is like lookup, but a free name is an error.
func (fs *FS) existing(p place) (*inode, error) {
	n, err := fs.lookup(p)
	if n == nil && err == nil {
		return nil, syscall.ENOENT
	}
	return n, err
}

// follow moves p to the target of the symbolic link at p.
func (fs *FS) follow(p *place, link *inode) error {
	if p.symlinks == maxSymlinks {
		return syscall.ELOOP
	}
	next, err := fs.walk(p.dir, link.target, p.symlinks+1)
	next.slash = next.slash || p.slash
	*p = next
	return err
}

// resolve returns the inode at p. It moves p along symbolic links if follow is set or the path ends with a slash.
func (fs *FS) resolve(p *place, follow bool) (*inode, error) {
	for {
		n, err := fs.existing(*p)
		switch {
		case err != nil:
			return nil, err
		case n.isSymlink() && (follow || p.slash):
			if err := fs.follow(p, n); err != nil {
				return nil, err
			}
		case p.slash && !n.isDir():
			return nil, syscall.ENOTDIR
		default:
			return n, nil
		}
	}
}

// find returns the inode that path names.
func (fs *FS) find(dir *File, path string, follow bool) (*inode, error) {
	p, err := fs.locate(dir, path)
	if err != nil {
		return nil, err
	}
	return fs.resolve(&p, follow)
}

// vacancy returns the empty slot that path names, for a new entry.
func (fs *FS) vacancy(dir *File, path string, forDir bool) (slot, error) {
	p, err := fs.locate(dir, path)
	if err != nil {
		return slot{}, err
	}
	switch n, err := fs.lookup(p); {
	case err != nil:
		return slot{}, err
	case n != nil:
		return slot{}, syscall.EEXIST
	case p.slash && !forDir:
		return slot{}, syscall.ENOENT
	}
	return p.slot(), nil
}
