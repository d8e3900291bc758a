package build

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"lightcone/internal/files/lock"
)

// The cache is a folder of entries, each of which is a folder. A process that uses an entry holds a shared lock on the file
// lockName in it until the process ends, and only an entry without such a lock is removed. The same file in the cache itself
// is locked while an entry is added, taken into use or removed.
const lockName = ".lock"

// unusedLimit is the time after which an entry that no process has used is removed.
const unusedLimit = 7 * 24 * time.Hour

var (
	cacheMu sync.Mutex
	inUse   = map[string]*os.File{} // the locks of this process, by entry; guarded by cacheMu
)

func cacheDir() string {
	base, err := os.UserCacheDir()
	if err != nil {
		return filepath.Join(os.TempDir(), fmt.Sprint("lightcone-build-", os.Getuid()))
	}
	return filepath.Join(base, "lightcone", "build")
}

func openLock(dir string) (*os.File, error) {
	return os.OpenFile(filepath.Join(dir, lockName), os.O_RDWR|os.O_CREATE, 0o600)
}

// withCache calls f while no other goroutine or process changes the cache.
func withCache(f func(cache string) error) error {
	cacheMu.Lock()
	defer cacheMu.Unlock()
	cache := cacheDir()
	if err := os.MkdirAll(cache, 0o700); err != nil {
		return err
	}
	file, err := openLock(cache)
	if err != nil {
		return err
	}
	defer file.Close()
	_ = lock.Exclusive(file) // on a file system without locks, nothing is ever removed
	return f(cache)
}

// use keeps an entry from being removed. The caller must be inside withCache.
func use(entry string) error {
	file, err := openLock(entry)
	if err != nil {
		return err
	}
	_ = lock.Shared(file)
	release(entry)
	inUse[entry] = file
	now := time.Now()
	return os.Chtimes(entry, now, now)
}

// release gives up this process's lock on an entry, if it has one. The caller must hold cacheMu.
func release(entry string) {
	if file := inUse[entry]; file != nil {
		file.Close()
		delete(inUse, entry)
	}
}

// Folder returns an entry of the cache, which exists for as long as this process runs. If the entry is new, fill writes its
// files to another folder, which then becomes the entry. fill may be nil.
func Folder(name string, fill func(dir string) error) (string, error) {
	entry := filepath.Join(cacheDir(), name)
	if err := withCache(func(string) error { return use(entry) }); !errors.Is(err, os.ErrNotExist) {
		return entry, err
	}
	s, err := newStage()
	if err != nil {
		return "", err
	}
	defer s.discard()
	if fill != nil {
		if err := fill(s.dir); err != nil {
			return "", err
		}
	}
	return s.install(name, name)
}

// stage is an entry that is still being written.
type stage struct{ dir string }

const stagePrefix = "unfinished-"

func newStage() (s stage, err error) {
	err = withCache(func(cache string) error {
		if s.dir, err = os.MkdirTemp(cache, stagePrefix); err != nil {
			return err
		}
		return use(s.dir)
	})
	return s, err
}

// discard removes the stage, unless it has been installed.
func (s stage) discard() {
	cacheMu.Lock()
	defer cacheMu.Unlock()
	os.RemoveAll(s.dir)
	release(s.dir)
}

// install makes the stage the entry with a name, unless that exists, and returns the entry. It supersedes the other entries
// whose names start with family.
func (s stage) install(name, family string) (entry string, err error) {
	err = withCache(func(cache string) error {
		entry = filepath.Join(cache, name)
		release(s.dir) // Windows cannot rename a folder that has an open file
		err := os.Rename(s.dir, entry)
		if _, missing := os.Stat(entry); err != nil && missing == nil {
			err = s.restore(entry)
		}
		if err != nil {
			return err
		}
		if err := use(entry); err != nil {
			return err
		}
		prune(cache, family)
		return nil
	})
	return entry, err
}

// restore gives an entry the files of the stage that it lacks, as after a cleanup of large files.
func (s stage) restore(entry string) error {
	files, err := os.ReadDir(s.dir)
	for _, f := range files {
		path := filepath.Join(entry, f.Name())
		if _, missing := os.Lstat(path); missing != nil {
			err = errors.Join(err, os.Rename(filepath.Join(s.dir, f.Name()), path))
		}
	}
	return err
}

// prune removes the entries that no process uses, if they are old, unfinished, or belong to a family. It only frees space,
// so it ignores errors.
func prune(cache, family string) {
	entries, _ := os.ReadDir(cache)
	for _, e := range entries {
		path := filepath.Join(cache, e.Name())
		info, err := e.Info()
		if err != nil || !e.IsDir() || inUse[path] != nil {
			continue
		}
		needless := strings.HasPrefix(e.Name(), family) || strings.HasPrefix(e.Name(), stagePrefix)
		if needless || time.Since(info.ModTime()) > unusedLimit {
			removeUnlessUsed(path)
		}
	}
}

func removeUnlessUsed(entry string) {
	file, err := openLock(entry)
	if err != nil {
		return
	}
	unused := lock.TryExclusive(file) == nil
	file.Close()
	// The rename keeps an interrupted removal from leaving half of an entry under its name.
	doomed := filepath.Join(filepath.Dir(entry), stagePrefix+shortHash(entry))
	if unused && os.Rename(entry, doomed) == nil {
		os.RemoveAll(doomed)
	}
}

// newestEntry returns the entry of a family that was used last, or "". Another process may remove it at any time.
func newestEntry(family string) (newest string) {
	cache := cacheDir()
	entries, _ := os.ReadDir(cache)
	var latest time.Time
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), family) {
			continue
		}
		if info, err := e.Info(); err == nil && info.ModTime().After(latest) {
			latest = info.ModTime()
			newest = filepath.Join(cache, e.Name())
		}
	}
	return newest
}
