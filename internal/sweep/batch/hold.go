package batch

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"lightcone/internal/files/lock"
	"lightcone/internal/files/resultdir"
)

// The files of a work directory.
const (
	journalFile = "journal"
	freshFile   = "journal.new" // a journal that is being rewritten
	lockedFile  = "lock"
)

// holding is a locked work directory.
type holding struct{ lock *os.File }

// hold locks a work directory, and creates it if needed. It fails if another process holds the lock, or if the
// directory has other files.
func hold(dir string) (*holding, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fileError(dir, "made", err)
	}
	if err := onlyOurs(dir); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(filepath.Join(dir, lockedFile), os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, fileError(dir, "written", err)
	}
	if err := lock.TryExclusive(f); err != nil && err != lock.ErrUnsupported {
		holder, _ := io.ReadAll(io.LimitReader(f, 200))
		_ = f.Close()
		if err == lock.ErrHeld {
			return nil, fmt.Errorf("%s is being worked on by another process (%s); wait for it to finish", dir, holder)
		}
		return nil, fileError(dir, "locked", err)
	}
	if !isAt(f, filepath.Join(dir, lockedFile)) { // the previous holder has removed the directory
		_ = f.Close()
		return hold(dir)
	}
	host, _ := os.Hostname()
	_ = f.Truncate(0) // the holder's name is only for error messages, so a full disk must not prevent reading a finished batch
	_, _ = fmt.Fprintf(f, "process %d on %s", os.Getpid(), host)
	return &holding{f}, nil
}

// isAt reports whether the open file f is the file at the path name.
func isAt(f *os.File, name string) bool {
	there, err := os.Stat(name)
	if err != nil {
		return false
	}
	own, err := f.Stat()
	return err == nil && os.SameFile(own, there)
}

func (h *holding) release() { _ = h.lock.Close() }

// onlyOurs returns an error if a work directory has a file that this package did not write.
func onlyOurs(dir string) error {
	files, err := os.ReadDir(dir)
	if err != nil {
		return fileError(dir, "read", err)
	}
	for _, f := range files {
		if !slices.Contains([]string{resultdir.DiscardFile, journalFile, freshFile, lockedFile}, f.Name()) || f.IsDir() {
			return fmt.Errorf("%s holds something else (%s), want a directory that is not there, or one of an interrupted batch", dir, f.Name())
		}
	}
	return nil
}

// Remove deletes a work directory with its runs. It fails if another process is using the directory, or if the
// directory has other files. A missing directory is not an error.
func Remove(dir string) error {
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	h, err := hold(dir)
	if err != nil {
		return err
	}
	defer h.release()
	for _, name := range []string{resultdir.DiscardFile, journalFile, freshFile, lockedFile} { // the lock goes last, since another process may then take the directory
		if err := os.Remove(filepath.Join(dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fileError(dir, "removed", err)
		}
	}
	if err := os.Remove(dir); err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrExist) {
		return fileError(dir, "removed", err)
	}
	return nil
}
