// Package atomicfile writes a file completely or not at all.
package atomicfile

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
)

// Write creates or replaces a file, by way of a temporary file in the same folder. It follows symbolic links, and writes
// to a pipe or a device directly, since a rename would replace those.
func Write(name string, data []byte, mode os.FileMode) error {
	for _, stream := range []*os.File{os.Stdout, os.Stderr} {
		if strings.HasPrefix(name, "/dev/") && isSameFile(name, stream) { // the shell may have opened a file for appending
			_, err := stream.Write(data)
			return err
		}
	}
	if IsSpecial(name) {
		return os.WriteFile(name, data, mode)
	}
	name = Target(name)
	temp, err := os.CreateTemp(filepath.Dir(name), ".lightcone-")
	if err != nil {
		return err
	}
	_, err = temp.Write(data)
	err = errors.Join(err, temp.Chmod(mode), temp.Sync(), temp.Close())
	if err == nil {
		err = os.Rename(temp.Name(), name)
	}
	if err != nil {
		return errors.Join(err, os.Remove(temp.Name()))
	}
	return nil
}

func isSameFile(name string, f *os.File) bool {
	named, _ := os.Stat(name)
	opened, _ := f.Stat()
	return os.SameFile(named, opened) // false after an error
}

// IsSpecial reports whether a path exists, and is not a regular file.
func IsSpecial(name string) bool {
	info, err := os.Stat(name)
	return err == nil && !info.Mode().IsRegular()
}

// Target returns the path at the end of a chain of symbolic links, which need not exist. It returns any other path as it is.
func Target(name string) string {
	const maxLinks = 40 // the chain may be a loop
	for range maxLinks {
		next, err := os.Readlink(name)
		if err != nil {
			break
		}
		if !filepath.IsAbs(next) {
			folder, _ := filepath.EvalSymlinks(filepath.Dir(name)) // ".." in a link leaves its real folder
			next = filepath.Join(folder, next)
		}
		name = filepath.Clean(next)
	}
	return name
}

// SyncDir makes the entries of a directory durable, on systems whose directories can be synced.
func SyncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	_ = d.Sync() // not every file system supports this
	return d.Close()
}
