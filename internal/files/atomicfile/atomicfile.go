// Package atomicfile writes a file completely or not at all.
package atomicfile

import (
	"errors"
	"os"
	"path/filepath"
)

// Write creates or replaces a file, by way of a temporary file in the same folder.
func Write(name string, data []byte, mode os.FileMode) error {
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

// SyncDir makes the entries of a directory durable, on systems whose directories can be synced.
func SyncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	_ = d.Sync() // not every file system supports this
	return d.Close()
}
