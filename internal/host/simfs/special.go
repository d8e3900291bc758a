package simfs

import "syscall"

// NewWith is like New, but also makes durable whatever install adds.
func NewWith(install func(*FS), dirs ...string) *FS {
	fs := New(dirs...)
	install(fs)
	return mount(fs.tree, nil, fs.settings)
}

// Mknod creates a device or the name of a socket. mode includes the S_IF* bits. The file system only stores the device's
// name; the caller implements it.
func (fs *FS) Mknod(dir *File, path string, mode uint32, device string) error {
	s, err := fs.vacancy(dir, path, false)
	if err != nil {
		return err
	}
	return fs.create(s, mode, device)
}

// Device returns the name that Mknod gave a character device, or "" for any other file.
func (f *File) Device() string {
	if f.node.mode&syscall.S_IFMT != syscall.S_IFCHR {
		return ""
	}
	return f.node.target
}

// Now returns the time that SetTime has set.
func (fs *FS) Now() int64 { return fs.now }

// Used returns the number of bytes that files occupy.
func (fs *FS) Used() (bytes int64) {
	for _, n := range fs.tree.inodes {
		if n != nil {
			bytes += int64(len(n.content.pages)) * pageSize
		}
	}
	return bytes
}
